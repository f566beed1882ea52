// An HTTP server that knows nothing of Confman. It prints its setting `V` at each start, and fails in the way that `V` names.
// A file named `fails` makes it fail whatever its values are. With a file named `crashes`, it cannot start with `crash-later`.
import { existsSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';

const { V, W, PAYMENTS, PORT, WARM_UP_MS = '0' } = process.env;
console.log(`${V ?? 'none'}${W === 'right' ? '+right' : ''}`);
if (V === undefined || V === 'crash' || (V === 'left' && W === 'right')) process.exit(3);
if (V === 'crash-later' && existsSync('crashes')) process.exit(3);

const server = createServer(({ url }, response) => {
  // A test chooses the moment of a late failure.
  if (url === '/trigger' && V === 'crash-later') process.exit(3);
  if (url === '/trigger' && V === 'errors-later') writeFileSync('fails', '');
  if (V !== 'hang')
    response.writeHead(V === 'errors' || existsSync('fails') ? 500 : 200, { connection: 'close' }).end(url === '/payments' ? PAYMENTS : V);
});
setTimeout(() => server.listen(Number(PORT), '127.0.0.1'), Number(WARM_UP_MS));
process.on('SIGHUP', () => undefined);
// The end of the input is the end of the test process.
process.stdin.on('end', () => process.exit(0)).resume();
