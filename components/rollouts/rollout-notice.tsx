import type { ReactElement } from 'react';
import type { RolloutPreview } from '../../lib/contract/schemas/rollouts.ts';
import { paths } from '../shell/paths.ts';
import { Link } from '../ui/link.tsx';
import { Notice } from '../ui/notice.tsx';
import { isActive } from '../../lib/contract/rollouts.ts';

/** What is known of rollouts, by namespace. A preview that is still loading is undefined, and one that has failed is absent. */
export type RolloutPreviews = ReadonlyMap<string, RolloutPreview | undefined>;

interface RolloutNoticesProps {
  readonly previews: RolloutPreviews;
  readonly isGradual?: boolean;
  readonly entries: readonly { readonly namespace: string; readonly key: string }[];
}

/** Links to the rollouts that a write to these entries would end, or that are in the way of its own rollout. */
export function RolloutNotices({ previews, entries, isGradual }: RolloutNoticesProps): readonly ReactElement[] {
  return [...previews].flatMap(([namespace, { latest } = { latest: null }]) =>
    latest === null ||
    !(isGradual === true
      ? isActive(latest.state)
      : entries.some((entry) => entry.namespace === namespace && latest.keys.includes(entry.key))) ? (
      []
    ) : (
      <Notice
        key={namespace}
        variant="warn"
        title={
          <Link href={paths.request({ namespace, number: latest.number })} className="underline underline-offset-2">
            A new value is being rolled out in request #{latest.number}
          </Link>
        }
      >
        {isGradual === true ? 'Another rollout cannot start until it ends.' : 'Saving rolls that rollout back.'}
      </Notice>
    ),
  );
}
