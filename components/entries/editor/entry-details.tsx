'use client';

import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { useConsole } from '../../shell/console-provider.tsx';
import { useNamesAt } from '../../shell/queries/use-namespace-names.ts';
import { editId } from '../../../lib/changes/edit.ts';
import { EnvironmentBadge, usePolicies } from '../../policies/environment.tsx';
import { requiredBy } from '../../../lib/contract/required.ts';
import { DescriptionPanel } from './description-panel.tsx';
import { MissingValue } from '../missing-value.tsx';
import { environmentsOf, leafOf, serviceOf } from '../../../lib/contract/stages.ts';
import { ReadersCount } from '../../watch/readers-count.tsx';
import { RevisionValue } from '../revision-value.tsx';
import { paths } from '../../shell/paths.ts';
import { Ago } from '../../ui/time.tsx';
import { Badge } from '../../ui/badge.tsx';
import { buttonStyle } from '../../ui/button.tsx';
import { cx } from '../../ui/cx.ts';
import { Link } from '../../ui/link.tsx';
import { Panel } from '../../ui/page.tsx';
import { isConfmanError } from '../../../lib/client/errors.ts';
import type { Entry } from '../../../lib/contract/model.ts';
import { entryQuery } from '../queries/entries.ts';
import { keys } from '../../shell/queries/keys.ts';
import { useInheritedIn } from '../../inheritance/inherited.tsx';
import { Origin } from '../../inheritance/origin.tsx';
import { useClients } from '../../watch/clients-link.tsx';
import { dependsOnEntry } from '../queries/changed-entries.ts';

const ROWS_MAX = 5;
const ROW = 'flex min-h-9 items-center gap-3 px-4 py-1.5 text-sm -outline-offset-2 hover:bg-ink/4';

interface Props {
  readonly entry: Entry;
}

/** What helps to judge a value: its description, the other environments, its recent history and its clients. */
export function EntryDetails({ entry }: Props): ReactElement {
  return (
    <div className="grid shrink-0 grid-cols-1 items-start gap-3 max-sm:order-last lg:grid-cols-2">
      <div className="flex flex-col gap-3">
        <DescriptionPanel key={editId(entry)} entry={entry} />
        <OtherEnvironments entry={entry} />
      </div>
      <div className="flex flex-col gap-3">
        <EntryClients entry={entry} />
        <RecentHistory entry={entry} />
      </div>
    </div>
  );
}

function ViewAll({ href, of }: { readonly href: string; readonly of: string }): ReactElement {
  return (
    <Link href={href} aria-label={`View all: ${of}`} className={cx(buttonStyle({ variant: 'quiet', size: 'sm' }), '-mr-2')}>
      View all
    </Link>
  );
}

export function OtherEnvironments({ entry }: { readonly entry: Pick<Entry, 'namespace' | 'key'> }): ReactElement | null {
  const service = serviceOf(entry.namespace);
  const others = environmentsOf(service, useNamesAt(service || null) ?? []).filter((name) => name !== entry.namespace);
  if (service === '' || others.length === 0) return null;
  return (
    <Panel
      flush
      title="Other environments"
      actions={<ViewAll of="Other environments" href={`${paths.service(service)}?filter=${encodeURIComponent(entry.key)}`} />}
    >
      <ul className="divide-y">
        {others.slice(-ROWS_MAX).map((namespace) => (
          <OtherValue key={namespace} namespace={namespace} entryKey={entry.key} />
        ))}
      </ul>
    </Panel>
  );
}

function OtherValue({ namespace, entryKey }: { readonly namespace: string; readonly entryKey: string }): ReactElement {
  const { api } = useConsole();
  const { data, error } = useQuery(entryQuery(api, namespace, entryKey));
  const { entries, unknown } = useInheritedIn([namespace]);
  const policies = usePolicies([namespace]);
  const isOwn = !isConfmanError(error, 'entry-not-found');
  const inherited = isOwn ? undefined : entries.get(editId({ namespace, key: entryKey }));
  return (
    <li>
      <Link href={paths.entry(namespace, entryKey)} className={ROW}>
        <span className="w-24 shrink-0 truncate font-medium">{leafOf(namespace)}</span>
        <span className="min-w-0 flex-1">
          {isOwn ? (
            data && <RevisionValue revision={data.data} />
          ) : inherited !== undefined ? (
            <RevisionValue revision={{ ...inherited, namespace, value: inherited.value ?? null }} isSecret={inherited.secret} />
          ) : unknown.length > 0 ? (
            <Badge>Unknown</Badge>
          ) : (
            <MissingValue namespace={namespace} isRequired={requiredBy(namespace, policies.get, entryKey) !== null} />
          )}
        </span>
        {inherited === undefined ? null : <Origin consumer={namespace} entry={inherited} tabIndex={null} />}
        <EnvironmentBadge namespace={namespace} />
      </Link>
    </li>
  );
}

function RecentHistory({ entry: { namespace, key } }: Props): ReactElement {
  const { api } = useConsole();
  const { data } = useQuery({
    queryKey: [...keys.history(namespace, key), 'recent'],
    meta: dependsOnEntry(namespace, key),
    queryFn: async ({ signal }) => api.client.config.history(namespace, key, { ...api.options(), limit: ROWS_MAX, signal }).page(),
  });
  return (
    <Panel flush title="Recent history" actions={<ViewAll of="Recent history" href={paths.history(namespace, key)} />}>
      <ul className="min-h-9 divide-y">
        {data?.data.items.map((revision) => (
          <li key={revision.revision}>
            <Link href={paths.change(namespace, revision.version)} className={ROW}>
              <span className="min-w-0 flex-1">
                <RevisionValue revision={revision} />
                <span className="block truncate text-xs">{revision.message}</span>
              </span>
              <span className="tnum max-w-1/2 truncate text-xs text-ink-faint">
                {revision.author} · <Ago time={revision.time} />
              </span>
            </Link>
          </li>
        ))}
      </ul>
    </Panel>
  );
}

function EntryClients({ entry: { namespace, key, version } }: Props): ReactElement {
  const list = useClients(namespace, key, version).data?.data;
  return (
    <Panel title="Clients" actions={<ViewAll of="Clients" href={paths.clients(namespace, key)} />}>
      <p className="min-h-5 text-sm text-ink-faint">
        {list?.version !== version ? (
          'Checking clients'
        ) : list.readers.length + list.missing.length === 0 ? (
          'No client is watching this key.'
        ) : (
          <ReadersCount list={list} />
        )}
      </p>
    </Panel>
  );
}
