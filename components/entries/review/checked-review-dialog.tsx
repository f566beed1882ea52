'use client';

import { useQuery } from '@tanstack/react-query';
import { type ReactElement, useMemo, useState } from 'react';
import { editId } from '../../../lib/changes/edit.ts';
import { findHazards, mayHaveRestrictedFields } from '../../../lib/changes/hazards.ts';
import { CheckField } from '../../ui/form-fields.tsx';
import { Notice } from '../../ui/notice.tsx';
import { ReviewDialog, type ReviewDialogProps } from './review-dialog.tsx';
import type { Proposal } from './proposal.ts';
import { withRestrictions } from './restrictions.ts';
import type { SaveChoices } from './submit.ts';
import { useNewSecrets } from './use-new-secrets.tsx';
import { useSecretFields } from './use-secret-fields.tsx';
import { UNCHANGING } from '../../shell/queries/depends-on.ts';

interface CheckedReviewProps extends Omit<ReviewDialogProps, 'onSubmit'>, Pick<Proposal, 'hasVisibility' | 'changesSecrets'> {
  readonly onSubmit: (choices: SaveChoices) => void;
}

const loadParser = async () => (await import('../../../lib/values/leaves.ts')).leavesOf;

/** A review that saves an edit with a hazard only with consent. That covers the hazards that were listed when it was given. */
export function CheckedReviewDialog(props: CheckedReviewProps): ReactElement {
  const { resolution } = props;
  const { entries, policies } = resolution;
  const context = useMemo(() => {
    const links = new Map([...policies.byPath].flatMap(([path, { inherits }]) => (inherits === undefined ? [] : [[path, inherits]])));
    return { links, entries, policyOf: (path: string) => policies.get(path) };
  }, [policies, entries]);
  const { marks, isChecking, notices } = useNewSecrets(props.edits, props.hasVisibility !== true, props.locked);
  const edits = useMemo(() => withRestrictions(props.edits, marks, context.policyOf), [props.edits, marks, context]);
  const needsParser = useMemo(() => edits.some((edit) => mayHaveRestrictedFields(edit, context)), [edits, context]);
  const { data: leavesOf, isError } = useQuery({ queryKey: ['parser'], meta: UNCHANGING, queryFn: loadParser, enabled: needsParser });
  const hazards = useMemo(() => findHazards(edits, { ...context, leavesOf }), [edits, context, leavesOf]);
  const reasons = useMemo(() => {
    const found = new Map<string, string>();
    for (const one of hazards) found.set(editId(one), `${found.get(editId(one)) ?? ''}${one.reason}. `);
    return found;
  }, [hazards]);
  const final = hazards.find(({ isFinal }) => isFinal === true);
  const [accepted, setAccepted] = useState<typeof reasons | null>(null);
  const isAccepted = final === undefined && [...reasons].every(([id, reason]) => accepted?.get(id) === reason);
  const consent = isError ? (
    <Notice variant="bad" live="polite" title="The check for restricted fields could not be loaded. Reload the page." />
  ) : reasons.size === 0 ? null : (
    <Notice
      variant="bad"
      live="polite"
      className="wrap-anywhere"
      title={`${final === undefined ? [...reasons.values()][0] : reasons.get(editId(final))}${reasons.size > 1 ? `The list has ${reasons.size - 1} more.` : ''}`}
    >
      {final === undefined ? (
        <CheckField checked={isAccepted} onChange={(checked) => setAccepted(checked ? reasons : null)}>
          Store it anyway
        </CheckField>
      ) : (
        'Restrict the key, or leave it out of the import.'
      )}
    </Notice>
  );
  const shown = useMemo(() => {
    const puts = new Map(edits.filter(({ after }) => after !== null).map((edit) => [editId(edit), edit]));
    return resolution.edits.map((edit) => {
      const put = puts.get(editId(edit));
      return {
        ...edit,
        isRestricted: put && put.ifRestricted === true,
        description: (put ?? edit).description,
        warning: reasons.get(editId(edit)) ?? edit.warning,
      };
    });
  }, [edits, resolution.edits, reasons]);
  const secretFields = useSecretFields(props.edits, props.changesSecrets, props.locked);
  const ready = props.ready && isAccepted && secretFields.isConfirmed && (!needsParser || leavesOf !== undefined);
  return (
    <ReviewDialog
      {...props}
      resolution={{ ...resolution, edits: shown }}
      ready={ready}
      isChecking={props.isChecking === true || isChecking}
      onSubmit={(choices) => props.onSubmit({ ...choices, marks })}
      notices={
        <>
          {props.notices}
          {consent}
          {secretFields.notice}
          {notices}
        </>
      }
    />
  );
}
