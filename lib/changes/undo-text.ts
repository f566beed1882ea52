/** Describes the plan of an undo, for the CLI and the console. */
import type { UndoPlan } from '../contract/schemas/undo.ts';
import { countOf } from '../kernel/count-of.ts';
import { joinTruncated } from '../kernel/truncate.ts';

const NAMED_MAX = 3;
const BELOW_MAX = 20;
const PHRASE_CHARS_MAX = 80;

function quoted(message: string): string {
  const chars = Array.from(message.split('\n', 1)[0] ?? '');
  return `"${chars.slice(0, PHRASE_CHARS_MAX).join('')}${chars.length > PHRASE_CHARS_MAX ? '…' : ''}"`;
}

/** The default message. It has no values, because messages are neither encrypted, restricted nor purged. */
export function undoTitle(
  verb: 'Revert' | 'Restore',
  { edits, restore, message = '' }: Pick<UndoPlan, 'restore' | 'message'> & { readonly edits: readonly { readonly key: string }[] },
): string {
  const keys = [...new Set(edits.map(({ key }) => key))];
  if (keys.length === 0) return '';
  const names = joinTruncated(keys, NAMED_MAX);
  const title = `${verb} ${names.length > PHRASE_CHARS_MAX ? countOf(keys.length, 'key') : names}`;
  if (restore !== undefined) return `${title} to ${restore.time}`;
  return message === '' ? title : `${title} of ${quoted(message)}`;
}

export function undoneLines({ restore }: UndoPlan): readonly string[] {
  const { writes = [], writeCount = 0 } = restore ?? {};
  const lines = writes.map(
    ({ version, author, message, keys }) =>
      `${version}${message === '' ? '' : ` ${quoted(message)}`} by ${author}: ${joinTruncated(keys, NAMED_MAX)}`,
  );
  return writeCount > writes.length ? [...lines, countOf(writeCount - writes.length, 'earlier change')] : lines;
}

export function returningSecrets({ edits }: UndoPlan): readonly string[] {
  return edits.filter(({ returnsSecret }) => returnsSecret === true).map(({ namespace, key }) => `${key} in ${namespace}`);
}

/** Everything that stays as it is, apart from the obstacles. */
export function leftLines({ kept, obstacles, restore, notes }: UndoPlan): readonly string[] {
  const blocked = new Set(obstacles.map(({ detail }) => detail));
  const { below = [] } = restore ?? {};
  return [
    ...kept.map(({ detail }) => detail).filter((detail) => !blocked.has(detail)),
    ...(below.length === 0 ? [] : [`the namespaces below are not restored: ${joinTruncated(below, BELOW_MAX)}`]),
    ...notes,
  ];
}
