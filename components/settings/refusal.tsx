'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { updatePolicy } from '../policies/policy-writes.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { paths } from '../shell/paths.ts';
import { useRoleCheck } from '../shell/permissions.ts';
import { keys } from '../shell/queries/keys.ts';
import { showAcknowledged } from '../shell/writes/show-acknowledged.ts';
import { Button } from '../ui/button.tsx';
import { Link } from '../ui/link.tsx';
import { Notice } from '../ui/notice.tsx';
import { toast } from '../ui/toast.ts';
import { refusalText } from '../policies/refusal-text.ts';
import { errorAt, errorText } from '../shell/field-errors.ts';
import { FIELDS } from './policy-fields.ts';
import { pathText } from './rules.ts';
import type { EditedPolicy } from './use-policy-drafts.ts';
import { isConfmanError } from '../../lib/client/errors.ts';
import { isWithin } from '../../lib/contract/hierarchy.ts';

/** Names a wrong field by its label. */
function reasonOf({ path, changed }: EditedPolicy, error: Error): string {
  const name = changed.find((one) => errorAt(error, FIELDS[one].pointer) !== null);
  return name === undefined ? refusalText(error, path) : `${FIELDS[name].label}: ${errorAt(error, FIELDS[name].pointer)}`;
}

/** Why the policy of a path is refused. If a source has to change first, it offers that step. */
export function Refusal({ edited, error }: { readonly edited: EditedPolicy; readonly error: Error }): ReactElement {
  const { api } = useConsole();
  const [queries, may] = [useQueryClient(), useRoleCheck()];
  const { path } = edited;
  const link = isConfmanError(error, 'link-conflict') ? error.problem?.link : undefined;
  const { consumer = 'another namespace', requirement = 'the same rules' } = link ?? {};
  const [unsharedSource, weakerSource] = ['not-shared', 'weaker-source'].map((reason) =>
    link?.reason === reason ? link.namespace : undefined,
  );
  const share = useMutation({
    mutationFn: async (source: string) => {
      await updatePolicy(api, source, (policy) => ({ ...policy, sharedWith: [...new Set([...(policy.sharedWith ?? []), path])] }));
      toast({ title: `${source} is shared with ${path}` });
      await showAcknowledged(queries, keys.policies());
      await queries.invalidateQueries({ queryKey: keys.policyPreviews() });
    },
  });
  if (unsharedSource !== undefined) {
    const isSourceAdmin = may('admin', unsharedSource);
    const action = (
      <Button
        size="sm"
        className="h-auto min-h-7 shrink whitespace-normal"
        disabled={share.isPending}
        onClick={() => share.mutate(unsharedSource)}
      >
        Share {unsharedSource} with {path}
      </Button>
    );
    return (
      <Notice
        variant="bad"
        live="polite"
        title={`${unsharedSource} is not shared with ${path}`}
        actions={isSourceAdmin ? action : undefined}
      >
        {(share.error && errorText(share.error)) ??
          (isSourceAdmin
            ? `Sharing takes effect at once. Once they are linked, readers of ${path} see its values.`
            : `Check the name, or ask its administrator to add ${path} under “Shared with” in its Settings.`)}
      </Notice>
    );
  }
  if (weakerSource === undefined)
    return (
      <Notice variant="bad" live="polite" title={`The settings of ${pathText(path)} cannot be saved`}>
        {reasonOf(edited, error)}
      </Notice>
    );
  const step = `${requirement} in ${weakerSource}`;
  const title = isWithin(weakerSource, path) ? (
    `Also require ${step}`
  ) : may('admin', weakerSource) ? (
    <Link href={paths.settings(weakerSource)} className="underline">
      Require {step} first
    </Link>
  ) : (
    `Ask an administrator to require ${step} first`
  );
  return (
    <Notice variant="bad" live="polite" title={title}>
      It shares its values with {consumer}, so its rules have to be at least as strict.
    </Notice>
  );
}
