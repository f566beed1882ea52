/** States that are wrong without anybody's noticing, and the comparison that finds them. */
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import type { StateHashes } from '../../../server/node/snapshots/hash-jobs.ts';
import type { MachineKind, SimMachine } from '../machines.ts';
import type { StateDisk } from '../state-disk.ts';

/** A kind of machines that leave out what an entry does, as long as `forgets` says so. */
export function forgetful(kind: MachineKind, forgets: () => boolean): MachineKind {
  const wrapped = (machine: SimMachine): SimMachine => {
    const apply = machine.apply.bind(machine);
    machine.apply = (inputs) =>
      apply(forgets() ? inputs.map((input) => ({ ...input, entry: { ...input.entry, data: new Uint8Array(0) } })) : inputs);
    return machine;
  };
  return { name: kind.name, first: (genesis) => kind.first(genesis), load: (bytes) => wrapped(kind.load(bytes)) };
}

/** Hashes of the live state, taken at once. */
export function hashesOf(disk: StateDisk): StateHashes {
  return {
    prepare: async () => {
      let hashed: (hash: { readonly hash: string; readonly scheme: string }) => void = () => undefined;
      const result = new Promise<{ readonly hash: string; readonly scheme: string }>((resolve) => {
        hashed = resolve;
      });
      return {
        begin: async () => {
          const { live } = disk.group(DEFAULT_GROUP);
          if (live === null) throw new Error('there is no state now');
          hashed({ hash: live.hash(), scheme: '1' });
          return live.applied();
        },
        result,
        cancel: () => undefined,
      };
    },
    markDiverged: () => disk.group(DEFAULT_GROUP).damage(),
  };
}
