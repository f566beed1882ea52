/**
 * People who sign in at a provider, and the rules for them. All of this is in `default`, except for the epoch of the rules, which every
 * group has.
 */
import { must } from '../../../../lib/kernel/assert.ts';
import type { CommandResult, PeopleCommandBody } from '../../types.ts';
import type { ApplyContext, Budget } from '../../apply/context.ts';
import { NO_CLAIMS } from '../../../../lib/contract/users.ts';
import { REVIEW_LEVEL } from '../../levels.ts';
import { changeRules } from './documents.ts';

/** Maximum number of people that a cluster keeps. */
const PEOPLE_MAX = 10_000;
/** Time after a person's last sign-in for which they are kept. */
const PEOPLE_RETENTION_MS = 400 * 24 * 3_600_000;

type Body<T extends PeopleCommandBody['type']> = Extract<PeopleCommandBody, { type: T }>;

function personResult(context: ApplyContext, id: string): CommandResult {
  const { personId, signedInMs, signedInIndex, sessionsSince, issuer, subject, name, email } = must(
    context.statements.person.get({ id }),
    'the person was just found',
  );
  const person = { id: personId, issuer, subject, name, email, signedInMs, signedInIndex, sessionsSince };
  const { guard: rulesEpoch } = context.progress;
  return { kind: 'person', person, ...(rulesEpoch === context.position.index ? { epoch: rulesEpoch } : {}) };
}

/** Description of a person in audit events. */
export function personLabel({ name, email }: { readonly name: string; readonly email: string | null }): string {
  return email === null || email === name ? name : `${name} (${email})`;
}

export function signIn(context: ApplyContext, body: Body<'sign-in'>): CommandResult {
  const { statements, position, timeMs } = context;
  const { id, issuer, subject, name, email, claims } = body;
  const knownPerson = statements.person.get({ id });
  if (knownPerson === undefined && (statements.countPeople.get()?.count ?? 0) >= PEOPLE_MAX)
    return { kind: 'refused', code: 'too-many-people' };
  statements.putPerson.run({ id, issuer, subject, name, email, claims, timeMs, index: position.index });
  const hasChanged = context.progress.level >= REVIEW_LEVEL && knownPerson !== undefined && knownPerson.claims !== claims;
  // A lagging node must not accept writes by the old claims.
  if (hasChanged) changeRules(context);
  context.audit({
    action: hasChanged && claims === NO_CLAIMS ? 'person.access-lost' : 'person.signed-in',
    subject: personLabel(body),
    message: personLabel(body),
  });
  return personResult(context, id);
}

export function endSessions(context: ApplyContext, { person: id, everywhere }: Body<'end-sessions'>): CommandResult {
  const { statements, position } = context;
  const person = statements.person.get({ id });
  if (person === undefined) return { kind: 'refused', code: 'person-not-found' };
  if (everywhere) statements.endSessions.run({ id, index: position.index });
  if (everywhere && context.progress.level >= REVIEW_LEVEL) changeRules(context);
  context.audit({
    action: everywhere ? 'person.sessions-ended' : 'person.signed-out',
    subject: personLabel(person),
    message: personLabel(person),
  });
  return personResult(context, id);
}

export function recordSignIns(context: ApplyContext, { node, byKey, refused }: Body<'tell-sign-ins'>): CommandResult {
  const timesText = (times: number): string => ['', 'once', 'twice'][times] ?? `${times} times`;
  for (const { id, name, times } of byKey)
    context.audit({ action: 'key.signed-in', message: `${timesText(times)} at ${node}`, actor: { keyId: id, name } });
  for (const { reason, times } of refused)
    context.audit({ action: 'sign-in.refused', message: `${timesText(times)} at ${node}: ${reason}` });
  return { kind: 'done' };
}

/** Removes people who have not signed in for a long time. If they return, they count as new. */
export function expirePeople({ statements, timeMs }: ApplyContext, budget: Budget): void {
  if (budget.rows <= 0) return;
  budget.rows -= statements.dropPeople.run({ beforeMs: timeMs - PEOPLE_RETENTION_MS, rows: budget.rows }).changes;
}
