/** A program that uses the client. It prints each value that `apply` gets, and throws at `crash`. */
import { createNodeClient } from '../../lib/client/node/create-node-client.ts';

const { CONFMAN_ENDPOINT = '', CONFMAN_KEY = '' } = process.env;
const { client } = createNodeClient({ endpoints: CONFMAN_ENDPOINT.split(','), key: CONFMAN_KEY });
await client.subscribe(process.argv[2] ?? '', {
  service: 'web',
  apply: ({ entries }) => {
    const value = entries.get('v')?.value;
    process.stdout.write(`${value}\n`);
    if (value === 'crash') throw new Error('the value is refused');
  },
});
process.stdin.on('end', () => process.exit(0)).resume();
