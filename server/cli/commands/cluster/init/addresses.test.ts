import fc from 'fast-check';
import { expect, test } from 'vitest';
import { baseUrlError, hostPortError } from '../../../../../lib/contract/names.ts';
import { UsageError } from '../../../exit.ts';
import { type NodeAddress, addressText, parseNodes, peerOf, urlOf } from './addresses.ts';

const host = fc.oneof(
  fc.domain(),
  fc.ipV4Extended(),
  fc.ipV6(),
  fc.ipV6().map((address) => `[${address}]`),
  fc.string(),
);
const ports = fc.array(fc.integer({ min: 0, max: 70_000 }), { maxLength: 2 });

test('an address is refused, or is one that a cluster accepts and that reads back the same', () => {
  let accepted = 0;
  fc.assert(
    fc.property(host, ports, (hostText, numbers) => {
      let nodes: readonly NodeAddress[];
      try {
        nodes = parseNodes([`n1=${[hostText, ...numbers].join(':')}`]);
      } catch (error) {
        if (error instanceof UsageError) return;
        throw error;
      }
      accepted++;
      expect(nodes.flatMap((node) => [baseUrlError(urlOf(node)), hostPortError(peerOf(node))])).toEqual([null, null]);
      expect(parseNodes(nodes.map((node) => `n1=${addressText(node)}`))).toEqual(nodes);
    }),
    { numRuns: 500 },
  );
  expect(accepted).toBeGreaterThan(50);
});
