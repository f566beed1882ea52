import type { RegisterInput, RegisterOutput } from '../models/register-cas.ts';
import type { Operation } from '../operation.ts';
import { OpenCalls } from './open-calls.ts';
import { numberedLines, UnreadableHistory } from './unreadable.ts';

const EVENT = /^INFO\s+jepsen\.util\s+-\s+(\d+)\s+:(invoke|ok|fail|info)\s+:(read|write|cas)\s+(.*\S)\s*$/;
/** Matches the lines of injected faults. The same tool logs them, but they are not operations. */
const NEMESIS = /^INFO\s+jepsen\.util\s+-\s+:nemesis\s+:info\s+:[a-z-]+\s.*$/;
const NUMBER = /^-?\d{1,15}$/;
const PAIR = /^\[\s*(-?\d{1,15})\s+(-?\d{1,15})\s*\]$/;

const FORM = '"INFO  jepsen.util - PROCESS :invoke|:ok|:fail|:info :read|:write|:cas VALUE"';

type Kind = RegisterInput['type'];

/** Returns the request that a value describes; null if it describes none. */
function inputOf(kind: Kind, value: string): RegisterInput | null {
  if (kind === 'read') return value === 'nil' ? { type: 'read' } : null;
  if (kind === 'write') return NUMBER.test(value) ? { type: 'write', value: Number(value) } : null;
  const pair = PAIR.exec(value);
  return pair === null ? null : { type: 'cas', old: Number(pair[1]), value: Number(pair[2]) };
}

const EXPECTED: Readonly<Record<Kind, string>> = { read: 'nil', write: 'a number', cas: 'a pair of numbers, [OLD NEW]' };

function isSameInput(a: RegisterInput | null, b: RegisterInput): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}

/**
 * Reads the log of Jepsen's etcd test (`etcd_NNN.log`), which uses one register. Each line is an event, with white space between its
 * fields.
 *
 * `:fail` of a cas is an observation: the register did not contain the old value. `:info` leaves the outcome open, and so does a read that
 * timed out.
 *
 * @throws UnreadableHistory
 */
export function readRegisterLog(text: string): readonly Operation<RegisterInput, RegisterOutput>[] {
  const calls = new OpenCalls<RegisterInput, RegisterOutput>();
  let events = 0;
  for (const [line, content] of numberedLines(text)) {
    if (NEMESIS.test(content)) continue;
    const [, process, type, kindText, value] = EVENT.exec(content) ?? [];
    if (process === undefined || type === undefined || kindText === undefined || value === undefined)
      throw new UnreadableHistory(line, FORM, content);
    const kind = kindText as Kind;
    events++;
    if (type === 'invoke') {
      const input = inputOf(kind, value);
      if (input === null) throw new UnreadableHistory(line, `${EXPECTED[kind]} as the value of a ${kind}`, content);
      calls.call(line, process, input, content);
    } else if (type === 'info' || (type === 'fail' && kind === 'read')) {
      if (value !== ':timed-out') throw new UnreadableHistory(line, ':timed-out as the value of an outcome that stays open', content);
      calls.respond(line, process, (input) => input.type === kind, null, content);
    } else {
      const { output, matches } = responseOf(line, type === 'fail', kind, value, content);
      calls.respond(line, process, matches, output, content);
    }
  }
  if (events === 0) throw new UnreadableHistory(1, 'at least one operation', text);
  return calls.operations();
}

function responseOf(
  line: number,
  failed: boolean,
  kind: Kind,
  value: string,
  content: string,
): { readonly output: RegisterOutput; readonly matches: (input: RegisterInput) => boolean } {
  if (kind === 'read') {
    if (value !== 'nil' && !NUMBER.test(value)) throw new UnreadableHistory(line, 'nil or a number as the value that was read', content);
    const output = { kind: 'value', value: value === 'nil' ? null : Number(value) } as const;
    return { output, matches: (input) => input.type === 'read' };
  }
  if (failed && kind === 'write') throw new UnreadableHistory(line, ':ok or :info as the outcome of a write', content);
  return { output: { kind: failed ? 'failed' : 'done' }, matches: (input) => isSameInput(inputOf(kind, value), input) };
}
