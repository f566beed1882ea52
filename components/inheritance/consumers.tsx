'use client';

import { type ReactElement, useState } from 'react';
import { type ConsumerFilter, selectConsumers } from '../../lib/contract/consumer-filter.ts';
import type { Reach } from '../../lib/contract/schemas/inheritance.ts';
import { countOf } from '../../lib/kernel/count-of.ts';
import { joinTruncated } from '../../lib/kernel/truncate.ts';
import { paths } from '../shell/paths.ts';
import { Button } from '../ui/button.tsx';
import { FilterInput } from '../ui/field.tsx';
import { Link } from '../ui/link.tsx';
import { useMayRead } from './origin.tsx';

const KEYS_NAMED_MAX = 5;
const PAGE_SIZE = 20;
export const FIRST_PAGE: ConsumerFilter = { search: '', limit: PAGE_SIZE };

export function NamespaceLink({ namespace }: { readonly namespace: string }): ReactElement {
  if (!useMayRead()(namespace)) return <span className="font-medium">{namespace}</span>;
  return (
    <Link href={paths.namespace(namespace)} className="font-medium underline underline-offset-2">
      {namespace}
    </Link>
  );
}

/** Applies a filter to a complete list, as a node does. */
function filterReach(reach: Reach, filter: ConsumerFilter): Reach {
  const { items, matching } = selectConsumers(reach.consumers, ({ namespace }) => namespace, filter);
  return { ...reach, consumers: items, total: reach.consumers.length, matching };
}

interface ConsumersProps {
  readonly reach: Reach;
  readonly filter: ConsumerFilter;
  readonly onFilter: (filter: ConsumerFilter) => void;
}

/** The consumers that a filter has selected. */
export function Consumers({ reach: { consumers, total = 0, matching = 0 }, filter, onFilter }: ConsumersProps): ReactElement {
  return (
    <div className="flex flex-col items-start gap-1">
      {total > PAGE_SIZE || filter.search !== '' ? (
        <FilterInput
          label="Filter consumers"
          className="mt-1 w-56"
          maxLength={256}
          value={filter.search}
          onChange={({ target }) => onFilter({ ...FIRST_PAGE, search: target.value })}
          // In a review, Enter would save.
          onKeyDown={(event) => (event.key === 'Enter' ? event.preventDefault() : undefined)}
        />
      ) : null}
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- the list must scroll by keyboard too */}
      <ul tabIndex={0} aria-label="Consumers" className="scroll-thin max-h-32 w-full overflow-auto break-words">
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
      {matching === 0 && total > 0 ? <output>No consumer matches.</output> : null}
      {matching > filter.limit ? (
        <Button size="sm" onClick={() => onFilter({ ...filter, limit: filter.limit * 2 })}>
          Show {Math.min(filter.limit, matching - filter.limit)} more of {matching}
        </Button>
      ) : null}
    </div>
  );
}

/** Like `Consumers`, for a list that is loaded completely. */
export function AllConsumers({ reach }: Pick<ConsumersProps, 'reach'>): ReactElement {
  const [filter, setFilter] = useState(FIRST_PAGE);
  return <Consumers reach={filterReach(reach, filter)} filter={filter} onFilter={setFilter} />;
}
