import type { ReactElement } from 'react';
import { gapLines, obstacleLines, serviceLines } from '../../lib/changes/rollout-text.ts';
import { countOf } from '../../lib/kernel/count-of.ts';
import type { RolloutPreview } from '../../lib/contract/schemas/rollouts.ts';

/** Which instances a rollout would use, and which readers it would not protect. */
export function RolloutCoverage({ preview }: { readonly preview: RolloutPreview }): ReactElement {
  return (
    <div className="flex flex-col gap-0.5 text-xs break-words text-ink-soft">
      <p>{countOf(preview.instances, 'instance')} can take part in a rollout.</p>
      <ul aria-label="Services" className="list-inside list-disc empty:hidden">
        {serviceLines(preview).map((line) => (
          <li key={line}>{line}</li>
        ))}
      </ul>
      {[...gapLines(preview), ...obstacleLines(preview)].map((line) => (
        <p key={line} className="font-medium text-warn first-letter:uppercase">
          {line}.
        </p>
      ))}
    </div>
  );
}
