'use client';

import { type ReactElement, useState } from 'react';
import type { Entry } from '../../../lib/contract/model.ts';
import { Button } from '../../ui/button.tsx';
import { Tabs } from '../../ui/tabs.tsx';
import type { ValueViolation } from '../../../lib/values/violation.ts';
import { CodeEditor } from '../../ui/editor/code-editor.tsx';
import { DiffView } from '../../ui/editor/diff-view.tsx';
import { problemAtLine } from '../review/edit-messages.ts';
import type { Draft } from './draft.ts';
import type { Merge } from './use-merge.ts';

export interface MergeViewsProps {
  readonly draft: Draft;
  readonly theirs: Entry;
  readonly merge: Merge;
  readonly onSave: () => void;
}

/** Editor for the result of a merge, with comparisons to both versions. */
export function MergeViews({ draft, theirs, merge, onSave }: MergeViewsProps): ReactElement {
  const [view, setView] = useState<'result' | 'theirs' | 'mine'>('result');
  const [error, setError] = useState<ValueViolation | null>(null);
  const renderDiff = (before: string, beforeLabel: string): ReactElement => (
    <DiffView before={before} after={merge.result} beforeLabel={beforeLabel} afterLabel="Result" type={merge.type} />
  );
  return (
    <Tabs
      label="Views of the merge"
      value={view}
      onChange={setView}
      tabs={[
        {
          value: 'result',
          label: 'Result',
          content: (
            <div className="flex flex-col gap-2">
              <div className="flex h-56 flex-col overflow-hidden rounded-md border focus-within:border-accent">
                <CodeEditor
                  value={merge.result}
                  type={merge.type}
                  readOnly={false}
                  label="Result of the merge"
                  onChange={merge.edit}
                  onValidate={setError}
                  onSave={onSave}
                />
              </div>
              {error === null ? null : <p className="text-xs text-bad">{problemAtLine(error.line, error.detail)}</p>}
              {merge.byHand && merge.conflicts.length > 0 ? (
                <p className="flex flex-wrap items-center gap-2 text-xs text-ink-soft">
                  You have edited the result, so your choices above no longer affect it.
                  <Button size="sm" variant="quiet" onClick={merge.startAgain}>
                    Start over from the choices
                  </Button>
                </p>
              ) : null}
            </div>
          ),
        },
        {
          value: 'theirs',
          label: 'Compared with theirs',
          content: renderDiff(theirs.value ?? '', 'Theirs'),
        },
        { value: 'mine', label: 'Compared with mine', content: renderDiff(draft.value, 'Mine') },
      ]}
    />
  );
}
