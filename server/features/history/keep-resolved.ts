/** Checks again, when an undo is written or published, that it takes no key from a consumer. One may have dropped its entry since the plan. */
import { hasRightIn } from '../../auth/principal.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { NOW, Past } from './past.ts';

type Operation = { readonly op: string; readonly key: string; readonly keepResolvedAt?: string | undefined };

const LINE = /^Keep-Resolved-At: (\S+)\r?$/m;

export function consumerName({ principal }: Call, consumer: string): string {
  return hasRightIn(principal.grants, 'read', consumer) ? consumer : 'an inheriting namespace that you cannot read';
}

/** A change request stores the latest `keepResolvedAt` of its operations as a line of its description. */
export function withKeepResolved(description: string, operations: readonly Omit<Operation, 'op'>[]): string {
  const time = operations.flatMap(({ keepResolvedAt }) => keepResolvedAt ?? []).toSorted();
  return time.length === 0 || LINE.test(description) ? description : `${description}\n\nKeep-Resolved-At: ${time.at(-1)}`.trimStart();
}

/** @throws ServiceError `link-conflict` */
export async function requireKeptResolved(
  services: Services,
  call: Call,
  namespace: string,
  operations: readonly Operation[],
  description = '',
): Promise<void> {
  const deletions = operations.flatMap(({ op, key, keepResolvedAt = LINE.exec(description)?.[1] }) =>
    op === 'delete' && keepResolvedAt !== undefined ? { key, point: { ...NOW, timeMs: Date.parse(keepResolvedAt) } } : [],
  );
  if (deletions.length === 0) return;
  const past = new Past(services, linearizable(call));
  for (const consumer of [namespace, ...services.rules.consumers(namespace)]) {
    const sourcesAt = await past.links(consumer);
    for (const { key, point } of deletions) {
      if ((await past.holders([...services.rules.sources(consumer), consumer], key, NOW)).join() !== namespace) continue;
      const origin = (await past.holders([...sourcesAt(point), consumer], key, point)).at(-1) ?? namespace;
      if (origin !== namespace)
        throw new ServiceError(
          'link-conflict',
          `${consumerName(call, consumer)} would lose ${key}, which it had before the undone change: plan the undo again`,
        );
    }
  }
}
