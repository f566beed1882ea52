/** What the forms of API keys, access rules and invitations share: where a role applies, and what it may reveal. */
import type { Grant } from '../../lib/contract/model.ts';
import { namespaceError, scopeError } from '../../lib/contract/names.ts';
import { revealFields } from '../../lib/contract/restricted.ts';
import { parseList } from '../../lib/kernel/parse-list.ts';
import type { FieldSpecs } from '../shell/writes/form-draft.ts';
import type { FieldErrors } from '../shell/writes/use-form.ts';

export interface GrantValues {
  readonly namespaces: string;
  readonly reveal: boolean;
  readonly revealSources: string;
}

export const GRANT_FIELDS: FieldSpecs<GrantValues> = {
  namespaces: { label: 'Namespaces' },
  reveal: { label: 'May reveal restricted values' },
  revealSources: { label: 'Sources' },
};

export const NO_LIMITS: GrantValues = { namespaces: '', reveal: false, revealSources: '' };

function firstError(text: string, errorOf: (item: string) => string | null): string | undefined {
  return parseList(text).flatMap((item) => (errorOf(item) === null ? [] : `${item}: ${errorOf(item)}`))[0];
}

export function grantErrors({ namespaces, reveal, revealSources }: GrantValues): FieldErrors<GrantValues> {
  return { namespaces: firstError(namespaces, scopeError), revealSources: reveal ? firstError(revealSources, namespaceError) : null };
}

/** `namespaces` is undefined for all. */
export function parseGrant(values: GrantValues): Pick<Grant, 'reveal' | 'revealSources'> & { readonly namespaces: string[] | undefined } {
  const namespaces = parseList(values.namespaces);
  return {
    namespaces: namespaces.length === 0 ? undefined : namespaces,
    ...(values.reveal ? revealFields({ reveal: true, revealSources: parseList(values.revealSources) }) : {}),
  };
}
