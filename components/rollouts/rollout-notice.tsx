import type { ReactElement } from 'react';
import type { ChangePreview } from '../../lib/changes/rollout-text.ts';
import { paths } from '../shell/paths.ts';
import { Link } from '../ui/link.tsx';
import { Notice } from '../ui/notice.tsx';

/** What is known of rollouts, by namespace. A preview is undefined while it loads. After a failure it is absent, or null for a write. */
export type RolloutPreviews = ReadonlyMap<string, ChangePreview | null | undefined>;

interface RolloutNoticesProps {
  readonly previews: RolloutPreviews;
  readonly entries: readonly { readonly namespace: string; readonly key: string }[];
}

/** Links to the rollouts that a write to these entries would end. */
export function RolloutNotices({ previews, entries }: RolloutNoticesProps): readonly ReactElement[] {
  return [...previews].flatMap(([namespace, preview]) => {
    const latest = preview?.latest;
    const overlaps = entries.some((entry) => entry.namespace === namespace && latest?.keys.includes(entry.key));
    if (!latest || !overlaps) return [];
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
        Saving rolls that rollout back.
      </Notice>
    );
  });
}
