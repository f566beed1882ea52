/** Imitates a node for tests. It answers readiness checks, stops on SIGTERM or at the end of its input, and can be told to misbehave. */
export const nodeProgram = `
import { createServer } from 'node:http';
const flag = (name) => process.argv[process.argv.indexOf('--' + name) + 1];
const [host, port] = flag('listen').split(':');
if (process.env.TEST_DIE === flag('id')) { console.error('cannot start: ' + flag('id')); process.exit(3); }
let asked = 0;
const server = createServer((request, response) => {
  if (request.url === '/api/v1/session/links' && request.headers.authorization === 'Bearer ' + process.env.CONFMAN_ADMIN_KEY)
    return response.end('{"url":"/sign-in#link=once"}');
  const ready = request.url === '/health/ready' && ++asked > 1;
  response.writeHead(ready ? 200 : 503).end(JSON.stringify({ checks: [{ name: 'leader', ok: ready, detail: 'none yet' }] }));
});
server.listen(Number(port), host, () => console.log('up ' + process.argv.slice(2).join(' ') + ' ' + process.env.CONFMAN_CLUSTER_SECRET + ' settings ' + process.env.CONFMAN_CONFIG));
const stop = (why) => { console.log('stop ' + why); process.exit(0); };
process.on('SIGTERM', () => { if (process.env.TEST_STUBBORN !== flag('id')) stop('signal'); });
process.stdin.on('end', () => stop('input')).resume();
`;
