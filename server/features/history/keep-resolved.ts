/** Checks again, when an undo is written or published, that it takes no key from a consumer. One may have dropped its entry since the plan. */
import { hasRightIn } from '../../auth/principal.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { NOW, Past, type Point } from './past.ts';

type Operation = { readonly op: string; readonly key: string; readonly keepResolvedAt?: string | undefined };

const LINE = /^Keep-Resolved-At: (\S+)\r?$/m;

export function consumerName({ principal }: Call, consumer: string): string {
  return hasRightIn(principal.grants, 'read', consumer) ? consumer : 'an inheriting namespace that you cannot read';
}

/** A change request stores the `keepResolvedAt` of its operations as a line of its description, which an edit does not drop. */
export function withKeepResolved(description: string, operations: readonly Omit<Operation, 'op'>[], oldDescription = ''): string {
  const [time = LINE.exec(oldDescription)?.[1]] = operations.flatMap(({ keepResolvedAt }) => keepResolvedAt ?? []).toSorted();
  if (time === undefined || LINE.exec(description)?.[1] === time) return description;
  return `${description.replaceAll(new RegExp(LINE, 'gm'), '').trimEnd()}\n\nKeep-Resolved-At: ${time}`.trimStart();
}

/** @throws ServiceError `link-conflict` */
export async function requireKeptResolved(
  services: Services,
  call: Call,
  namespace: string,
  operations: readonly Operation[],
  description = '',
): Promise<void> {
  const past = new Past(services, linearizable(call));
  const deletions: { readonly key: string; readonly point: Point }[] = [];
  for (const { op, key, keepResolvedAt = LINE.exec(description)?.[1] } of operations) {
    if (op !== 'delete' || keepResolvedAt === undefined) continue;
    const [time = '', end] = keepResolvedAt.split('/');
    const start = { ...NOW, timeMs: Date.parse(time) };
    for (const point of [start, ...(end === undefined ? [] : await past.undone(namespace, key, start))]) deletions.push({ key, point });
  }
  for (const consumer of deletions.length === 0 ? [] : [namespace, ...services.rules.consumers(namespace)]) {
    const sourcesAt = await past.links(consumer);
    for (const { key, point } of deletions) {
      if ((await past.holders([...services.rules.sources(consumer), consumer], key, NOW)).join() !== namespace) continue;
      if (((await past.holders([...sourcesAt(point), consumer], key, point)).at(-1) ?? namespace) === namespace) continue;
      const name = consumerName(call, consumer);
      throw new ServiceError('link-conflict', `${name} would lose ${key}, which it had before the undone change: plan the undo again`);
    }
  }
}
