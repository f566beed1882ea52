import fc from 'fast-check';
import { expect, test } from 'vitest';
import { checkText } from './check-file.ts';
import type { RegisterInput, RegisterOutput } from './models/register-cas.ts';
import { DEFAULT_LIMITS, type Operation } from './operation.ts';
import { registerHistories } from './testing/concurrent-histories.ts';

const line = (event: string) => `INFO  jepsen.util - ${event}\n`;

function eventsOf({ call, return: end, input, output }: Operation<RegisterInput, RegisterOutput>, process: number) {
  const argument = input.type === 'read' ? 'nil' : input.type === 'write' ? input.value : `[${input.old} ${input.value}]`;
  const invoke = { at: call, text: `${process} :invoke :${input.type} ${argument}` };
  if (end === null || output === null) return [invoke, { at: call, text: `${process} :info :${input.type} :timed-out` }];
  const result = 'value' in output ? (output.value ?? 'nil') : argument;
  return [invoke, { at: end, text: `${process} :${output.kind === 'failed' ? 'fail' : 'ok'} :${input.type} ${result}` }];
}

test('accepts generated logs of a register, and rejects each with a stale read at its end', () => {
  const writes = [7, 8].flatMap((value) => [`900 :invoke :write ${value}`, `900 :ok :write ${value}`]);
  fc.assert(
    fc.property(registerHistories(120), (history) => {
      const events = history.flatMap(eventsOf).toSorted((a, b) => a.at - b.at);
      const log = [...events.map(({ text }) => text), ...writes, '901 :invoke :read nil'].map(line).join('');
      const verdictOf = (read: number) => checkText('register-cas', log + line(`901 :ok :read ${read}`), DEFAULT_LIMITS).kind;
      expect([verdictOf(8), verdictOf(7)]).toEqual(['fine', 'broken']);
    }),
    { seed: 1, numRuns: 60 },
  );
});
