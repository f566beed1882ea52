'use client';

import { useQuery } from '@tanstack/react-query';
import { Search } from 'lucide-react';
import { Link } from '../ui/link.tsx';
import { type ReactElement, type SubmitEvent, useState } from 'react';
import { useAddress } from '../shell/navigation/use-address.ts';
import { paths } from '../shell/paths.ts';
import { GroupName } from './group-mark.tsx';
import type { Mark } from './marks.ts';
import { Button, buttonStyle } from '../ui/button.tsx';
import { Panel } from '../ui/page.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { namespaceError } from '../../lib/contract/names.ts';
import type { ShardPlacement } from '../../lib/contract/schemas/shards.ts';
import { placementQuery } from '../shell/queries/placement.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { ReadNotices } from '../shell/reads/read-notices.tsx';
import { readState } from '../shell/reads/read-state.ts';
import { formatHex } from './ranges.ts';
import { fieldText, TextField, IDENTIFIER_INPUT } from '../ui/form-fields.tsx';

export interface PlacementPanelProps {
  /** Namespace in the URL; null if there is none. */
  readonly namespace: string | null;
  readonly marks: ReadonlyMap<string, Mark>;
}

/** Shows which group stores a namespace, and why. The namespace is part of the URL. */
export function PlacementPanel({ namespace, marks }: PlacementPanelProps): ReactElement {
  const { api } = useConsole();
  const [error, setError] = useState<string | null>(null);
  const { write } = useAddress();
  const options = placementQuery(api, namespace ?? '');
  const read = useQuery({ ...options, enabled: namespace !== null });
  const state = readState(read, null);
  const submit = (event: SubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const typed = fieldText(new FormData(event.currentTarget), 'namespace');
    const validationError = namespaceError(typed);
    setError(validationError);
    if (validationError === null) write(paths.shards(typed));
  };
  return (
    <Panel title="Find a namespace">
      <form onSubmit={submit} noValidate className="flex flex-wrap items-start gap-2">
        <TextField
          label="Namespace"
          hint="This also works for namespaces that do not exist yet."
          error={error}
          layout="max-w-xl min-w-56 flex-1"
          key={namespace ?? ''}
          name="namespace"
          defaultValue={namespace ?? ''}
          placeholder="teams/payments/prod"
          {...IDENTIFIER_INPUT}
        />
        <Button type="submit" className="sm:mt-6">
          <Search aria-hidden />
          Look up
        </Button>
      </form>
      <output className="mt-3 block empty:mt-0">
        {namespace === null ? null : read.data === undefined && state.failure === null && state.waiting === null ? (
          <SkeletonLines lines={2} />
        ) : (
          <>
            <ReadNotices state={state} queryKey={options.queryKey} />
            {read.data === undefined || state.failure !== null ? null : <Placement placement={read.data.data} marks={marks} />}
          </>
        )}
      </output>
    </Panel>
  );
}

function Placement({
  placement,
  marks,
}: {
  readonly placement: ShardPlacement;
  readonly marks: PlacementPanelProps['marks'];
}): ReactElement {
  const { namespace, group, by, prefix, partition, move } = placement;
  const explanation =
    by === 'prefix' && prefix !== null
      ? `It matches the route ${prefix}.`
      : by === 'move' && move !== null
        ? `It stays there until the move ${move} has finished.`
        : `No route matches, so partition ${partition} (${formatHex(partition)}) decides.`;
  return (
    <div className="flex flex-wrap items-center gap-x-3 gap-y-1 rounded-md border bg-sunken px-3 py-2.5 text-sm">
      <span className="font-mono break-all">{namespace}</span>
      <span className="text-ink-soft">is stored in</span>
      <GroupName id={group} marks={marks} />
      <Link href={paths.namespace(namespace)} className={buttonStyle({ size: 'sm', variant: 'quiet', className: 'ml-auto' })}>
        Open namespace
      </Link>
      <p className="w-full text-ink-soft">{explanation}</p>
    </div>
  );
}
