'use client';

import { useQuery } from '@tanstack/react-query';
import { Fragment, type ReactElement } from 'react';
import { reachText } from '../../lib/contract/reach-text.ts';
import { countOf } from '../../lib/kernel/count-of.ts';
import type { Reach } from '../../lib/contract/schemas/inheritance.ts';
import { joinTruncated } from '../../lib/kernel/truncate.ts';
import { usePolicies } from '../policies/environment.tsx';
import { useConsole } from '../shell/console-provider.tsx';
import { paths } from '../shell/paths.ts';
import { keys as queryKeys } from '../shell/queries/keys.ts';
import { Link } from '../ui/link.tsx';
import { Notice } from '../ui/notice.tsx';
import { useMayRead } from './origin.tsx';
import type { ResolvedEdits } from './resolve-edits.ts';

/** Instances come and go without an event. */
const POLL_MS = 10_000;
const KEYS_NAMED_MAX = 5;

/** @param keys undefined for all keys of the source */
function useReach(
  namespace: string,
  keys: readonly string[] | undefined,
): { readonly reach: Reach | undefined; readonly error: Error | null } {
  const { client } = useConsole().api;
  const enabled = usePolicies().get(namespace)?.sharedWith !== undefined;
  const { data, error } = useQuery({
    queryKey: [...queryKeys.inherited(), namespace, 'reach', keys],
    queryFn: async ({ signal }) => (await client.inheritance.reach(namespace, { keys, signal })).data,
    refetchInterval: POLL_MS,
    enabled,
  });
  return { reach: enabled ? data : undefined, error };
}

function NamespaceLink({ namespace }: { readonly namespace: string }): ReactElement {
  if (!useMayRead()(namespace)) return <span className="font-medium">{namespace}</span>;
  return (
    <Link href={paths.namespace(namespace)} className="font-medium underline underline-offset-2">
      {namespace}
    </Link>
  );
}

function Consumers({ reach: { consumers } }: { readonly reach: Reach }): ReactElement {
  return (
    // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- the list must scroll by keyboard too
    <ul tabIndex={0} aria-label="Consumers" className="scroll-thin max-h-32 overflow-auto break-words">
      {consumers.map(({ namespace, instances, overrides, reached }) => (
        <li key={namespace}>
          <NamespaceLink namespace={namespace} />:{' '}
          {[
            ...(reached ? [countOf(instances, 'instance')] : []),
            ...(overrides.length === 0 ? [] : [`overrides ${joinTruncated(overrides, KEYS_NAMED_MAX)}`]),
          ].join('; ')}
        </li>
      ))}
    </ul>
  );
}

interface ReachProps extends Pick<ResolvedEdits, 'outcomes'> {
  readonly namespace: string;
  readonly changes: readonly { readonly key: string }[];
}

/** Shows whom a change of a source reaches, once the whole change is made. */
export function ReachNotice({ namespace, changes, outcomes }: ReachProps): ReactElement | null {
  const keys = changes.map(({ key }) => key);
  const { reach: current, error } = useReach(namespace, keys);
  const policies = usePolicies();
  if (error !== null)
    return <Notice variant="warn" title={`${namespace} is shared, and the reach of this change is unknown: ${error.message}`} />;
  if (current === undefined) return null;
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
      <Consumers reach={reach} />
    </Notice>
  );
}

/** The sources of a consumer, or the consumers of a source. */
export function LinksBar({ namespace }: { readonly namespace: string }): ReactElement | null {
  const { inherits = [], sharedWith = [] } = usePolicies().get(namespace) ?? {};
  const { reach } = useReach(namespace, undefined);
  if (inherits.length + sharedWith.length === 0) return null;
  const count = reach === undefined ? null : reach.consumers.length + reach.hidden.namespaces;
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
        </p>
      ) : (
        <details>
          <summary className="cursor-pointer">
            Inherited by {countOf(count, 'namespace')}
            {reach.hidden.namespaces === 0 ? null : `, of which you cannot read ${reach.hidden.namespaces}`}
          </summary>
          <Consumers reach={reach} />
        </details>
      )}
    </section>
  );
}
