'use client';

import { useQuery } from '@tanstack/react-query';
import { Fragment, type ReactElement, useState } from 'react';
import { reachText } from '../../lib/contract/reach-text.ts';
import { countOf } from '../../lib/kernel/count-of.ts';
import type { Reach } from '../../lib/contract/schemas/inheritance.ts';
import { usePolicies, usePoliciesWithConsumers } from '../policies/environment.tsx';
import { useConsole } from '../shell/console-provider.tsx';
import { keys as queryKeys } from '../shell/queries/keys.ts';
import { Notice } from '../ui/notice.tsx';
import { AllConsumers, Consumers, FIRST_PAGE, NamespaceLink } from './consumers.tsx';
import type { ConsumerFilter } from '../../lib/contract/consumer-filter.ts';
import { covers } from '../../lib/contract/scope.ts';
import { changesEntries, dependsOn } from '../shell/queries/depends-on.ts';
import type { ResolvedEdits } from './resolve-edits.ts';

/** Instances come and go without an event. */
const POLL_MS = 10_000;
const ONLY_COUNTS: ConsumerFilter = { search: '', limit: 0 };

/** @param keys undefined for all keys of the source */
function useReach(
  namespace: string,
  keys: readonly string[] | undefined,
  filter?: ConsumerFilter,
): { readonly reach: Reach | undefined; readonly error: Error | null } {
  const { inheritance } = useConsole().api.client;
  const sharedWith = usePolicies([namespace]).get(namespace)?.sharedWith;
  const enabled = sharedWith !== undefined;
  const hasRows = filter !== ONLY_COUNTS;
  const { data, error } = useQuery<Reach>({
    queryKey: [...queryKeys.inherited(), namespace, 'reach', keys, filter],
    queryFn: async ({ signal }) => (await inheritance.reach(namespace, { keys, filter, signal })).data,
    meta: dependsOn<Reach>((change, reach) =>
      change.action.startsWith('policy.')
        ? covers([namespace, ...(sharedWith ?? [])], change.namespace)
        : hasRows &&
          change.action !== 'config.updated' &&
          changesEntries(change, [namespace, ...(reach?.consumers ?? []).map((one) => one.namespace)]),
    ),
    placeholderData: (previous, query) => (filter !== undefined && query?.queryKey[1] === namespace ? previous : undefined),
    ...(hasRows ? { refetchInterval: POLL_MS } : {}),
    enabled,
  });
  return { reach: enabled ? data : undefined, error };
}

interface ReachProps extends Pick<ResolvedEdits, 'outcomes'> {
  readonly namespace: string;
  readonly changes: readonly { readonly key: string }[];
}

/** Shows whom a change of a source reaches, once the whole change is made. */
export function ReachNotice({ namespace, changes, outcomes }: ReachProps): ReactElement | null {
  const keys = changes.map(({ key }) => key);
  const { reach: current, error } = useReach(namespace, keys);
  const policies = usePoliciesWithConsumers([namespace]);
  if (error !== null)
    return <Notice variant="warn" title={`${namespace} is shared, and the reach of this change is unknown: ${error.message}`} />;
  if (current === undefined || !policies.isLoaded) return null;
  const consumers = current.consumers.map((consumer) => {
    const [outcome, layers] = [
      outcomes.get(consumer.namespace),
      [...(policies.get(consumer.namespace)?.inherits ?? []), consumer.namespace],
    ];
    if (outcome === undefined) return consumer;
    const overrides = keys.filter((key) => layers.indexOf(outcome.at(key).after?.namespace ?? '') > layers.indexOf(namespace));
    return { ...consumer, overrides, reached: overrides.length < keys.length };
  });
  const reach = { ...current, consumers };
  const text = reachText(reach);
  if (text === null) return null;
  const deleted = changes.filter((change) => ('after' in change ? change.after === null : 'op' in change && change.op === 'delete'));
  const hasLostKeys = consumers.some(({ overrides }) => deleted.some(({ key }) => !overrides.includes(key)));
  return (
    <Notice variant={hasLostKeys ? 'warn' : 'info'} live="polite" title={text}>
      {hasLostKeys ? <p>They lose the deleted keys, unless another of their sources has them.</p> : null}
      <AllConsumers reach={reach} />
    </Notice>
  );
}

/** The sources of a consumer, or the consumers of a source. */
export function LinksBar({ namespace }: { readonly namespace: string }): ReactElement | null {
  const { inherits = [], sharedWith = [] } = usePolicies([namespace]).get(namespace) ?? {};
  const [filter, setFilter] = useState(ONLY_COUNTS);
  const { reach, error } = useReach(namespace, undefined, filter);
  if (inherits.length + sharedWith.length === 0) return null;
  const count = reach === undefined ? null : (reach.total ?? 0) + reach.hidden.namespaces;
  return (
    <section aria-label="Shared values" className="shrink-0 border-b bg-sunken px-4 py-1.5 text-xs text-ink-soft">
      {inherits.length > 0 ? (
        <p>
          Inherits from{' '}
          {inherits.map((source, at) => (
            <Fragment key={source}>
              {at === 0 ? null : ', '}
              <NamespaceLink namespace={source} />
            </Fragment>
          ))}
          . {inherits.length > 1 ? 'Values set here take priority, then later sources.' : 'Values set here take priority.'}
        </p>
      ) : reach === undefined || count === null || count === 0 ? (
        <p>
          Shared with {sharedWith.join(', ')}. {count === 0 ? 'No namespace inherits from it yet.' : null}
          {error === null ? null : `Its consumers could not be listed: ${error.message}`}
        </p>
      ) : (
        <details open={filter !== ONLY_COUNTS} onToggle={({ currentTarget }) => setFilter(currentTarget.open ? FIRST_PAGE : ONLY_COUNTS)}>
          <summary className="cursor-pointer">
            Inherited by {countOf(count, 'namespace')}
            {reach.hidden.namespaces === 0 ? null : `, of which you cannot read ${reach.hidden.namespaces}`}
          </summary>
          {filter === ONLY_COUNTS ? null : <Consumers reach={reach} filter={filter} onFilter={setFilter} />}
        </details>
      )}
    </section>
  );
}
