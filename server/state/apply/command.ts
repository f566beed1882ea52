/** Applies one command: looks up the record of an idempotent request, runs the command, and stores the result. */
import { REVIEW_LEVEL, SUBJECTS_LEVEL } from '../levels.ts';
import { COMMANDS } from '../commands/table.ts';
import type { Command, CommandBody, CommandResult, Applied } from '../types.ts';
import type { ApplyContext } from './context.ts';
import { rollBackIfInvalid } from '../rollouts/apply.ts';
import { parseRequestHash } from '../../libraries/encryption/envelope.ts';

export interface Outcome extends Omit<Applied, 'position' | 'stamp'> {
  readonly result: CommandResult;
}

function applyBody<T extends CommandBody['type']>(context: ApplyContext, type: T, body: Extract<CommandBody, { type: T }>): CommandResult {
  return COMMANDS[type].apply(context, body);
}

/** Namespace that a command is about, if only the group that owns it may run the command; null for all other commands. */
function subjectOf(body: CommandBody): string | null {
  return COMMANDS[body.type].scope === 'namespace' && 'namespace' in body ? body.namespace : null;
}

/**
 * Whether a result is final, and is stored for retries. After the other results, the proposer validates and proposes the command again.
 */
function isFinal(result: CommandResult): boolean {
  if (result.kind !== 'refused') return true;
  return result.code !== 'type-changed' && result.code !== 'rules-changed' && result.code !== 'stops-uncompared';
}

export function applyCommand(context: ApplyContext, command: Command): Outcome {
  const { position, timeMs, statements } = context;
  const { idempotency, epoch = 0 } = command;
  const namespace = subjectOf(command.body);
  // A new leader that has not applied an activation yet can append a write that is not encrypted with the active key.
  if (namespace !== null && epoch < context.encryption.epoch) context.scrubUnlessRewriting();
  // The check comes first, even before the stored result of a repeated request, which the namespace's present group has as well.
  if (namespace !== null && !context.owns(namespace)) return { result: { kind: 'moved' }, replayed: false, resultPosition: position };
  if (idempotency !== null) {
    const firstRecord = statements.recorded.get({ scope: idempotency.scope });
    if (firstRecord !== undefined) {
      const isEncrypted = [firstRecord, idempotency].some(({ request }) => typeof parseRequestHash(request) !== 'string');
      if (!isEncrypted && firstRecord.request !== idempotency.request) {
        return { result: { kind: 'refused', code: 'idempotency-key-reused' }, replayed: false, resultPosition: position };
      }
      const resultPosition = { term: firstRecord.positionTerm, index: firstRecord.positionIndex };
      const { changeId, ...result } = JSON.parse(firstRecord.result) as CommandResult & { readonly changeId?: string };
      return {
        result,
        replayed: true,
        resultPosition,
        ...(firstRecord.origin === null ? {} : { resultGroup: firstRecord.origin }),
        change: changeId,
        ...(isEncrypted ? { firstRequest: firstRecord.request } : {}),
      };
    }
  }
  const { guard: rulesEpoch } = context.progress;
  // From command level 4 on, a command for the whole cluster is guarded too, if it carries an epoch.
  if ((namespace !== null || (epoch > 0 && command.level >= REVIEW_LEVEL)) && epoch < rulesEpoch) {
    return { result: { kind: 'refused', code: 'rules-changed', epoch: rulesEpoch }, replayed: false, resultPosition: position };
  }
  context.epoch = epoch;
  context.change = command.change ?? null;
  const result = applyBody(context, command.body.type, command.body);
  const change = context.change ?? undefined;
  if (namespace !== null && context.mayBeRollingOut(namespace)) rollBackIfInvalid(context, namespace, command.body, result);
  if (idempotency !== null && isFinal(result)) {
    const { scope, request } = idempotency;
    const { term, index } = position;
    // At command level 1 the record stays without a namespace. A program that does not know level 2 applies the same bytes, and must get
    // the same content.
    const subject = command.level >= SUBJECTS_LEVEL ? (namespace ?? '') : null;
    // A retry may come with another change key.
    const recorded = { changeId: change, ...result };
    statements.insertRecorded.run({ scope, request, term, index, timeMs, namespace: subject, result: JSON.stringify(recorded) });
  }
  return { result, replayed: false, resultPosition: position, change };
}
