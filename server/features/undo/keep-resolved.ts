/** Checks again, when an undo is written or published, that it takes no key from a consumer. One may have dropped its entry since the plan. */
import { hasRightIn } from '../../auth/principal.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { NOW, Past, type Point } from './past.ts';
import { refuseKeys } from '../../services/write/check-runner.ts';

type Operation = { readonly op: string; readonly key: string; readonly keepResolvedAt?: string | undefined };

export function consumerName({ principal }: Call, consumer: string): string {
  return hasRightIn(principal.grants, 'read', consumer) ? consumer : 'an inheriting namespace that you cannot read';
}

/** @throws ServiceError `link-conflict` */
export async function requireKeptResolved(
  services: Services,
  call: Call,
  namespace: string,
  operations: readonly Operation[],
): Promise<void> {
  const past = new Past(services, linearizable(call));
  const deletions: { readonly key: string; readonly point: Point }[] = [];
  for (const { op, key, keepResolvedAt } of operations) {
    if (op !== 'delete' || keepResolvedAt === undefined) continue;
    const [time = '', end] = keepResolvedAt.split('/');
    const start = { ...NOW, timeMs: Date.parse(time) };
    for (const point of [start, ...(end === undefined ? [] : await past.undone(namespace, key, start))]) deletions.push({ key, point });
  }
  const refusals = new Map<string, ServiceError>();
  for (const consumer of deletions.length === 0 ? [] : [namespace, ...services.rules.consumers(namespace)]) {
    const sourcesAt = await past.links(consumer);
    for (const { key, point } of deletions) {
      if (refusals.has(key)) continue;
      if ((await past.holders([...services.rules.sources(consumer), consumer], key, NOW)).join() !== namespace) continue;
      if (((await past.holders([...sourcesAt(point), consumer], key, point)).at(-1) ?? namespace) === namespace) continue;
      const name = consumerName(call, consumer);
      refusals.set(
        key,
        new ServiceError('link-conflict', `${name} would lose ${key}, which it had before the undone change: plan the undo again`),
      );
    }
  }
  refuseKeys([...refusals]);
}
