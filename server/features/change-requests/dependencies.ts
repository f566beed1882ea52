/** Requests in other namespaces that have to be published first. The description names them, so reviewers see and approve them too. */
import { type Dependency, dependenciesOf } from '../../../lib/contract/change-requests.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { requireNamespace } from '../../services/guards.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import type { RequestHead } from '../../state/types.ts';

const NAMES_SHOWN_MAX = 5;

/** A request shows whether those that it depends on are published, so its writer has to be one who sees them. */
export function requireVisibleDependencies({ principal }: Call, description: string, oldDescription = ''): void {
  const oldDependencies = new Set(dependenciesOf(oldDescription).map((one) => JSON.stringify(one)));
  for (const one of dependenciesOf(description))
    if (!oldDependencies.has(JSON.stringify(one))) requireNamespace(principal, 'write', one.namespace);
}

/** The dependencies that are not published, or only after an edit, which may have dropped what this request relies on. */
export async function pendingDependencies(
  { reads }: Pick<Services, 'reads'>,
  call: Call,
  { state, description }: Pick<RequestHead, 'state' | 'description'>,
): Promise<readonly Dependency[]> {
  const awaited: Dependency[] = [];
  for (const one of state === 'open' || state === 'draft' ? dependenciesOf(description) : []) {
    const query = { type: 'changeRequest', namespace: one.namespace, number: one.number, detail: 'head' } as const;
    const { data } = await reads.read(one.namespace, query, withRestricted(call, 'unchecked'));
    if (data?.state !== 'published' || data.iteration !== one.iteration) awaited.push(one);
  }
  return awaited;
}

export function awaitedText(awaited: readonly Dependency[]): string {
  return joinTruncated(
    awaited.map(({ namespace, number, iteration }) => `${namespace} #${number} (iteration ${iteration})`),
    NAMES_SHOWN_MAX,
  );
}
