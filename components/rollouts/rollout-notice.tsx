import type { ReactElement } from 'react';
import type { RolloutPreview } from '../../lib/contract/schemas/rollouts.ts';
import { paths } from '../shell/paths.ts';
import { Link } from '../ui/link.tsx';
import { Notice } from '../ui/notice.tsx';
import { isActive } from '../../lib/contract/rollouts.ts';

/** What is known of rollouts, by namespace. A preview is undefined while it loads. After a failure it is absent, or null for a write. */
export type RolloutPreviews = ReadonlyMap<string, RolloutPreview | null | undefined>;

interface RolloutNoticesProps {
  readonly previews: RolloutPreviews;
  readonly isGradual?: boolean;
  readonly entries: readonly { readonly namespace: string; readonly key: string }[];
}

/** Links to the rollouts that a write to these entries would end, or that are in the way of its own rollout. */
export function RolloutNotices({ previews, entries, isGradual }: RolloutNoticesProps): readonly ReactElement[] {
  return [...previews].flatMap(([namespace, preview]) => {
    const latest = preview?.latest;
    const overlaps = entries.some((entry) => entry.namespace === namespace && latest?.keys.includes(entry.key));
    if (!latest || !(isGradual === true ? isActive(latest.state) : overlaps)) return [];
    return (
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
    );
  });
}
