'use client';

import { useQueryClient } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { type ReactElement, useMemo, useRef, useState } from 'react';
import { Review } from '../review/review.tsx';
import type { ListedNamespace } from '../../shell/queries/namespace-lists.ts';
import { useExisting } from './use-existing.tsx';
import { useSnapshot } from '../../shell/queries/use-snapshot.tsx';
import { updatePolicy } from '../../policies/policy-writes.ts';
import { useRoleCheck } from '../../shell/permissions.ts';
import { type Edit, storedContentOf } from '../../../lib/changes/edit.ts';
import { useNeedsApproval, useNeedsRollout, usePolicies, usePolicyOf } from '../../policies/environment.tsx';
import { paths } from '../../shell/paths.ts';
import { CheckField, NameField } from '../../ui/form-fields.tsx';
import { Notice } from '../../ui/notice.tsx';
import { copiedSettings } from './copied-settings.ts';
import type { Relocation } from '../review/lost-rules.ts';
import { toast } from '../../ui/toast.ts';
import { namespaceError } from '../../../lib/contract/names.ts';
import type { Entry, Namespace } from '../../../lib/contract/model.ts';
import {
  isRestrictedKey,
  type PatternField,
  type PolicyContent,
  type PolicyInForce,
  type PolicyOf,
  policyInForce,
} from '../../../lib/contract/policy.ts';
import { isSecretKey, masksAmong } from '../../../lib/contract/secrets.ts';
import { mayReveal } from '../../../lib/contract/restricted.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { unlessMissing } from '../queries/change.ts';
import { keys } from '../../shell/queries/keys.ts';
import { NAMESPACE_EXISTS } from './action-messages.ts';
import { reachText } from '../../../lib/contract/reach-text.ts';
import { LATEST, type ConsoleApi } from '../../shell/queries/console-api.ts';
import { showAcknowledged } from '../../shell/writes/show-acknowledged.ts';
import type { Answer, AnswerMeta } from '../../../lib/client/types.ts';
import { isConfmanError } from '../../../lib/client/errors.ts';
import type { Policy } from '../../../lib/contract/schemas/policies.ts';
import { conditionOf } from '../../shell/writes/form-draft.ts';
import { useOwnWrite } from '../review/use-own-write.ts';
import { refusalText } from '../../policies/refusal-text.ts';

const IS_SOURCE_ERROR = 'Other namespaces inherit from this one, so it cannot be renamed. Duplicate it, and link them to the copy.';
const UNDER_REVIEW_ERROR = 'A namespace cannot be renamed from or to a path that requires approval or rollouts. Duplicate it instead.';

export interface CopyNamespaceProps {
  readonly rename: boolean;
  readonly namespace: string;
  readonly onClose: () => void;
}

/** Duplicates a namespace. A rename also takes the policy along, and deletes the source once every entry is copied. */
export function CopyNamespace({ rename, namespace, onClose }: CopyNamespaceProps): ReactElement {
  const router = useRouter();
  const queries = useQueryClient();
  const recordWrite = useOwnWrite();
  // A retry may find keys of its own first attempt in the target.
  const created = useRef<string | null>(null);
  const prefix = namespace.slice(0, namespace.lastIndexOf('/') + 1);
  const [target, setTarget] = useState(prefix);
  const [withSecrets, setWithSecrets] = useState(false);
  const may = useRoleCheck();
  const isAdmin = may('admin', target);
  const both = [namespace, target];
  const byPath = usePolicies(both);
  const policyOf = usePolicyOf(both);
  const { data, notice } = useSnapshot(async ({ client }) => ({
    about: (await client.namespaces.get(namespace, LATEST)).data,
    movedPolicy: rename ? (await client.policies.get(namespace, LATEST)).data.own?.policy : null,
    isSource: rename && reachText((await client.inheritance.reach(namespace, { ...LATEST, keys: [] })).data) !== null,
    entries: await client.config.list(namespace, { ...LATEST, limit: 1000, restricted: 'omit' }).all(),
  }));
  // The source must not be deleted while its copy is only proposed.
  const underReview =
    [useNeedsApproval(both), useNeedsRollout(both)].some((needs) =>
      [namespace, target].some((one) => needs(one) || needs(one, data?.entries)),
    ) && rename;
  const obstacle = data?.isSource === true ? IS_SOURCE_ERROR : underReview ? UNDER_REVIEW_ERROR : null;
  const existing = useExisting(target);
  const isTaken = data !== undefined && !isTargetFree(target, data.about, existing.data, byPath.get(target));
  const error =
    obstacle ??
    namespaceError(target) ??
    (isTaken ? NAMESPACE_EXISTS : may(rename ? 'admin' : 'editor', target) ? null : `You do not have permission to create ${target}`);
  const canReveal = mayReveal(useConsole().session.grants, namespace);
  const allEdits = useMemo((): readonly Edit[] => {
    if (data === undefined || error !== null) return [];
    const entries = data.entries.filter(({ restricted }) => rename || canReveal || restricted !== true);
    return copyEdits(entries, { namespace, target, isAdmin, rename }, policyOf);
  }, [data, error, policyOf, namespace, target, isAdmin, rename, canReveal]);
  const edits = useMemo(() => allEdits.filter(({ secret }) => rename || withSecrets || secret !== true), [allEdits, rename, withSecrets]);
  const isValid = data !== undefined && error === null;
  const sourcePolicy = data?.movedPolicy;
  const mergePolicy = useMemo(
    () => (isAdmin ? policyUpdate({ namespace, target, rename }, sourcePolicy, byPath.get) : null),
    [isAdmin, namespace, target, rename, sourcePolicy, byPath],
  );
  const relocation = useMemo((): Relocation => {
    const copies = allEdits.flatMap(({ key, after }) =>
      after === null ? [] : { from: { namespace, key }, to: { namespace: target, key }, value: after.value },
    );
    return {
      copies: isValid ? [{ from: { namespace }, to: { namespace: target } }, ...copies] : [],
      updates: mergePolicy === null ? undefined : new Map([[target, mergePolicy]]),
    };
  }, [allEdits, isValid, namespace, target, mergePolicy]);

  const prepare = async (report: (done: string) => void, api: ConsoleApi): Promise<void> => {
    if (!isAdmin || data === undefined) return;
    if (mergePolicy !== null && sourcePolicy?.inherits !== undefined) await validateLinks(api, target, mergePolicy);
    if (created.current !== target) {
      const { data: record, meta } = await createCopy(api, target, data.about);
      created.current = target;
      recordWrite(meta, { namespace: target, revisions: [], record });
    }
    report(`Created ${target}.`);
    if (mergePolicy === null) return;
    await updatePolicy(api, target, mergePolicy);
    report('Copied its settings.');
    await showAcknowledged(queries, keys.policies());
  };
  const finish = async (api: ConsoleApi): Promise<void> => {
    const meta = await deleteSource(api, namespace);
    if (meta !== null) recordWrite(meta, { namespace, revisions: null, record: null });
  };
  return (
    <Review
      {...(rename ? renameTexts(namespace, target) : duplicateTexts(namespace, target))}
      {...(rename ? { deletes: namespace, finish } : {})}
      edits={edits}
      relocation={relocation}
      ready={isValid && (isAdmin || edits.length > 0)}
      isChecking={existing.data === undefined || !byPath.isLoaded}
      indivisible
      hasVisibility
      undoable={false}
      prepare={prepare}
      onDone={() => router.push(paths.namespace(target))}
      onClose={onClose}
    >
      <NameField first label="New path" value={target} error={target === prefix && obstacle === null ? null : error} onChange={setTarget} />
      <UncopiedValues source={data} rename={rename} canReveal={canReveal} />
      {rename ? null : (
        <CheckField checked={withSecrets} onChange={setWithSecrets}>
          Include secrets{edits.length < allEdits.length ? ` (${allEdits.length - edits.length} left out)` : null}
        </CheckField>
      )}
      {isValid && !rename ? <CopiedSettings source={namespace} target={target} /> : null}
      {notice}
      {existing.notice}
    </Review>
  );
}

/** Returns how an administrator's copy changes the policy of the target; null if there is nothing to copy. */
function policyUpdate(
  { namespace, target, rename }: Readonly<{ namespace: string; target: string; rename: boolean }>,
  sourcePolicy: Policy | null | undefined,
  policyOf: PolicyOf,
): ((policy: Policy) => Policy) | null {
  // Patterns that the target does not inherit become part of its own policy.
  const [source, destination] = [policyInForce(namespace, policyOf), policyInForce(target, policyOf)];
  const lost = (list: PatternField): string[] =>
    (source[list] ?? []).filter(({ from }) => !(destination[list] ?? []).some((rule) => rule.from === from)).map(({ value }) => value);
  const settings = rename ? {} : copiedSettings(namespace, target, policyOf);
  if (!sourcePolicy && [...Object.keys(settings), ...lost('own'), ...lost('secret'), ...lost('restricted')].length === 0) return null;
  return (policy) => ({
    ...sourcePolicy,
    // The target's own policy may already protect namespaces below it.
    ...policy,
    ...settings,
    ...(policy.schemas && sourcePolicy?.schemas ? { schemas: distinct([...policy.schemas, ...sourcePolicy.schemas]) } : {}),
    except: policy.except,
    review: policy.review ?? (sourcePolicy?.review && { ...sourcePolicy.review, except: undefined }),
    own: [...new Set([...(policy.own ?? []), ...lost('own')])],
    secret: [...new Set([...(policy.secret ?? []), ...lost('secret')])],
    restricted: lost('restricted').length === 0 ? policy.restricted : [...new Set([...(policy.restricted ?? []), ...lost('restricted')])],
  });
}

interface UncopiedValuesProps {
  readonly source: { readonly entries: readonly Entry[] } | undefined;
  readonly rename: boolean;
  readonly canReveal: boolean;
}

function UncopiedValues({ source, rename, canReveal }: UncopiedValuesProps): ReactElement | null {
  const names = (source?.entries ?? []).flatMap(({ key, restricted }) => (restricted === true ? key : []));
  if (rename || canReveal || names.length === 0) return null;
  return (
    <Notice variant="info" title={`Restricted values cannot be copied without the reveal permission: ${joinTruncated(names, 10)}`}>
      The copy will lack these keys.
    </Notice>
  );
}

function copyEdits(
  entries: readonly Entry[],
  { namespace, target, isAdmin, rename }: Readonly<{ namespace: string; target: string; isAdmin: boolean; rename: boolean }>,
  policyOf: (namespace: string) => PolicyInForce,
): readonly Edit[] {
  const source = masksAmong(policyOf(namespace), entries);
  return entries.flatMap((entry) => {
    const { key, value, description } = entry;
    // There is no tick per key here, so whatever is masked stays out, even a short numeric password.
    const secret = isSecretKey(source, key, value);
    // An administrator's copy gets the patterns of the source, but not the path that some of them match.
    const isCarried = isAdmin && isRestrictedKey({ restricted: source.restricted }, key);
    const restrictedOrigin = entry.restricted === true && !isCarried ? entry : undefined;
    const stored = storedContentOf(entry);
    const copy: Edit = {
      namespace: target,
      key,
      before: null,
      after: stored,
      description,
      secret,
      restrictedOrigin,
      ifRestricted: isCarried || undefined,
    };
    return rename ? [copy, { namespace, key, before: stored, after: null }] : [copy];
  });
}

function CopiedSettings({ source, target }: Readonly<{ source: string; target: string }>): ReactElement | null {
  const policies = usePolicies([source, target]);
  const isAdmin = useRoleCheck()('admin', target);
  const copied = isAdmin && policies.isLoaded ? copiedSettings(source, target, policies.get) : {};
  const gains = [
    copied.protected === true ? 'protected against deletions' : [],
    copied.label === undefined ? [] : `labelled ${copied.label}`,
  ];
  return gains.flat().length === 0 ? null : <p className="text-sm text-ink-soft">The copy is {gains.flat().join(' and ')} too.</p>;
}

/**
 * Validates the links with a dry run, so that a refused link leaves no empty namespace. With `strict-namespaces`, the missing target is
 * checked last, so that error is ignored.
 */
async function validateLinks(api: ConsoleApi, target: string, update: (policy: Policy) => Policy): Promise<void> {
  await updatePolicy(api, target, update, { dryRun: true }).catch((error: unknown) => {
    if (!isConfmanError(error, 'link-conflict')) throw error;
    const link = error.problem?.link;
    if (link?.reason !== 'missing-namespace' || link.namespace !== target) throw new Error(refusalText(error, target), { cause: error });
  });
}

/** An attempt that has stopped before the first entry leaves an empty copy, with which the next one continues. */
function isEmptyCopy(found: ListedNamespace, source: Namespace): boolean {
  const isCopy = found.namespace !== source.namespace && found.description === source.description && found.owner === source.owner;
  return isCopy && found.entries === 0;
}

async function createCopy({ client }: ConsoleApi, target: string, source: Namespace): Promise<Answer<Namespace>> {
  const found = await unlessMissing(client.namespaces.get(target, LATEST));
  if (found !== null && !isEmptyCopy(found, source)) throw new Error(NAMESPACE_EXISTS);
  const condition = conditionOf(found?.version ?? null);
  return client.namespaces.put(target, { description: source.description, owner: source.owner }, condition).catch((error: unknown) => {
    throw isConfmanError(error, 'version-conflict') ? new Error(NAMESPACE_EXISTS, { cause: error }) : error;
  });
}

function isTargetFree(
  target: string,
  source: Namespace,
  existing: readonly ListedNamespace[] | undefined,
  policy: PolicyContent | undefined,
): boolean {
  const found = existing?.find(({ namespace }) => namespace === target);
  return found === undefined || (isEmptyCopy(found, source) && policy?.inherits === undefined);
}

function distinct<T>(items: readonly T[]): T[] {
  return [...new Map(items.map((item) => [JSON.stringify(item), item])).values()];
}

/** @returns null if nothing was deleted */
async function deleteSource(api: ConsoleApi, namespace: string): Promise<AnswerMeta | null> {
  const { namespaces, policies } = api.client;
  const source = await unlessMissing(namespaces.get(namespace, LATEST));
  if (source === null) return null;
  if (source.entries > 0) {
    toast({ variant: 'bad', title: `${namespace} was not deleted, because it got new keys during the rename` });
    return null;
  }
  if ((await policies.get(namespace, LATEST)).data.own?.policy?.inherits !== undefined)
    await updatePolicy(api, namespace, (policy) => ({ ...policy, inherits: undefined }), { confirm: namespace });
  return (await namespaces.delete(namespace, { confirm: namespace })).meta;
}

function renameTexts(from: string, to: string): Record<'title' | 'lead' | 'message' | 'submit' | 'done', string> {
  return {
    title: `Rename ${from}`,
    lead: 'Moves the keys and settings. Clients, access rules and API keys that name the old path must be updated. Namespaces below it stay.',
    message: `Renamed namespace ${from} to ${to}`,
    submit: 'Rename',
    done: `Renamed to ${to}`,
  };
}

function duplicateTexts(from: string, to: string): Record<'title' | 'lead' | 'message' | 'submit' | 'done', string> {
  return {
    title: `Duplicate ${from}`,
    lead: 'Copies its own keys into a new namespace.',
    message: `Duplicated from ${from}`,
    submit: 'Duplicate',
    done: `${to} created`,
  };
}
