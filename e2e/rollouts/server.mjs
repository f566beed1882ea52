// An HTTP server that knows nothing of Confman. It prints its setting `V` at each start, and fails in the way that `V` names.
// The files of `Fault` in deployment.ts make it fail whatever its values are.
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';

const { V, W, PORT, ROLE, WARM_UP_MS = '0' } = process.env;
console.log(`${V ?? 'none'}${W === 'right' ? '+right' : ''}`);
if (existsSync('crashes')) process.exit(3);
if (V === undefined || V === 'crash' || V === `crash-in-${ROLE}` || (V === 'left' && W === 'right')) process.exit(3);

let fails = V === 'errors' || V === `errors-in-${ROLE}`;
const server = createServer(({ url }, response) => {
  // A test chooses the moment of a late failure.
  if (url === '/trigger' && V === 'crash-later') process.exit(3);
  if (url === '/trigger' && V === 'errors-later') fails = true;
  if (V !== 'hang') response.writeHead(fails || existsSync('fails') ? 500 : 200, { connection: 'close' }).end(V);
});
if (!existsSync('stalls')) setTimeout(() => server.listen(Number(PORT), '127.0.0.1'), Number(WARM_UP_MS));
process.on('SIGHUP', () => undefined);
// The end of the input is the end of the test process.
process.stdin.on('end', () => process.exit(0)).resume();
