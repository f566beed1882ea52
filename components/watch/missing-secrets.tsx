'use client';

import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import type { ComparedCell } from '../../lib/contract/schemas/compare.ts';
import { suggestsSecret } from '../../lib/contract/secrets.ts';
import { byStage, leafOf, serviceOf } from '../../lib/contract/stages.ts';
import { joinTruncated } from '../../lib/kernel/truncate.ts';
import { useLayers, usePolicies, usePolicyOf } from '../policies/environment.tsx';
import { useConsole } from '../shell/console-provider.tsx';
import type { ConsoleApi } from '../shell/queries/console-api.ts';
import { changesEntries, dependsOnValues } from '../shell/queries/depends-on.ts';
import { keys } from '../shell/queries/keys.ts';
import { useNamesAt } from '../shell/queries/use-namespace-names.ts';
import { Notice } from '../ui/notice.tsx';

/** A comparison takes six namespaces. */
const OTHERS_PER_READ = 5;
const OTHERS_MAX = 20;
/** One page, because the node compares the whole namespaces again for each. */
const KEYS_MAX = 1000;
const NAMED_MAX = 20;

interface Missing {
  /** The values that other environments have, for keys that the namespace neither has nor inherits. */
  readonly values: readonly (Pick<ComparedCell, 'preview' | 'restricted'> & { readonly other: string; readonly key: string })[];
  readonly isPartial: boolean;
}

async function readMissing(api: ConsoleApi, namespace: string, others: readonly string[], signal: AbortSignal): Promise<Missing> {
  const options = { ...api.options(), only: 'differences', previews: true, inherited: true, limit: KEYS_MAX, signal } as const;
  const values: Missing['values'][number][] = [];
  let isPartial = false;
  for (let start = 0; start < others.length; start += OTHERS_PER_READ) {
    const some = others.slice(start, start + OTHERS_PER_READ);
    const { data } = await api.client.namespaces.compare([namespace, ...some], options);
    isPartial ||= data.nextCursor !== null;
    for (const { key, cells } of data.items) {
      const [own, ...rest] = cells.map((cell) => (cell.state === 'present' ? cell : cell.inherited));
      if (own === undefined)
        values.push(...rest.flatMap((cell, at) => (cell === undefined ? [] : { ...cell, other: some[at] ?? '', key })));
    }
  }
  return { values, isPartial };
}

/** Names the secrets that an environment lacks, judged by the other environments that the user may read. */
export function MissingSecrets({ namespace }: { readonly namespace: string }): ReactElement | null {
  const { api } = useConsole();
  const service = serviceOf(namespace);
  const others = (useNamesAt(service === '' ? null : service) ?? [])
    .filter((one) => one !== namespace && one !== service)
    .toSorted(byStage)
    .slice(0, OTHERS_MAX);
  const all = [namespace, ...others];
  const [{ isLoaded }, policyOf, layers] = [usePolicies(all), usePolicyOf(all), useLayers(all)];
  const { data, error } = useQuery({
    queryKey: keys.missingKeys(namespace, others),
    queryFn: async ({ signal }) => readMissing(api, namespace, others, signal),
    meta: dependsOnValues(
      () => layers,
      (change) => changesEntries(change, layers),
    ),
    enabled: others.length > 0,
    gcTime: 0,
  });
  if (error !== null) return <Notice variant="warn" title={`The check for missing secrets has failed: ${error.message}`} />;
  if (!isLoaded || data === undefined) return null;
  const secrets = data.values.filter(
    ({ other, key, restricted, preview }) =>
      restricted === true || [namespace, other].some((one) => suggestsSecret(policyOf(one), { key, value: preview })),
  );
  const names = [...new Set(secrets.map(({ key }) => key))];
  return (
    <>
      {names.length === 0 ? null : (
        <Notice
          variant="warn"
          live="polite"
          className="wrap-anywhere"
          title={`Secrets missing in ${leafOf(namespace)}: ${joinTruncated(names, NAMED_MAX)}`}
        >
          Other environments have them. The application gets them once you enter their values in {leafOf(namespace)}.
        </Notice>
      )}
      {data.isPartial ? (
        <p className="text-xs text-ink-soft">Only the first {KEYS_MAX} keys that differ were checked for missing secrets.</p>
      ) : null}
    </>
  );
}
