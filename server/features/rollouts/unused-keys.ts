/** Decides whether a request whose keys no instance uses may be published without a user. */
import { compareValues } from '../../../lib/contract/compare-values.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { settledOf } from '../change-requests/conflicts.ts';
import type { RequestName } from '../change-requests/errors.ts';
import { contentOf } from '../change-requests/same-changes.ts';

/** Whether new keys of a namespace would override a value that it inherits, or that a consumer inherits from another source. */
async function overrides({ reads, rules }: Services, call: Call, namespace: string, keys: readonly string[]): Promise<boolean> {
  const weaker = [namespace, ...rules.consumers(namespace)].flatMap((consumer) => {
    const layers = [...rules.sources(consumer), consumer];
    return layers.slice(0, layers.indexOf(namespace));
  });
  for (const layer of keys.length === 0 ? [] : new Set(weaker))
    if ((await reads.read(layer, { type: 'entryHeads', namespace: layer, keys }, call)).data.length > 0) return true;
  return false;
}

/** Whether it changes no value that any reader may have: it only edits descriptions, or adds keys that override nothing. */
export async function replacesNoValue(services: Services, caller: Call, { namespace, number }: RequestName): Promise<boolean> {
  const call = withRestricted(linearizable(caller), 'unchecked');
  const { data: request } = await services.reads.scan(namespace, { type: 'changeRequest', namespace, number, detail: 'all' }, call);
  if (request === null) return false;
  const settled = new Set(settledOf(services, request).map(({ key }) => key));
  const changes = request.changes.filter(({ op, key }) => op !== 'describe' && !settled.has(key));
  const added = changes.flatMap(({ op, key, revision }) => (op === 'put' && revision === 0 ? key : []));
  const kept = changes.filter((one) => compareValues(contentOf(services, request, one), { ...one.base, op: 'put' }) === 'equal');
  return added.length + kept.length === changes.length && !(await overrides(services, call, namespace, added));
}
