/** Until an upgrade is finalized, the previous release has to read and apply all that this one stores. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import * as z from 'zod';
import { AccessRule } from '../../lib/contract/schemas/people.ts';
import { Policy } from '../../lib/contract/schemas/policies.ts';
import { PutWebhookRequest } from '../../lib/contract/schemas/webhooks.ts';
import { COMMAND_LEVEL_FLOOR } from '../../lib/contract/command-levels.ts';
import { connectWriter } from './database.ts';
import { forkState } from './fork.ts';
import { copyTo } from './snapshot.ts';
import { SqliteStateMachine } from './sqlite-state-machine.ts';
import { GENESIS } from './testing/harness.ts';
import { replayLevel10 } from './testing/level-10-log.ts';
import { replayLevel11 } from './testing/level-11-log.ts';
import { replayLevel13 } from './testing/level-13-log.ts';

test.each([COMMAND_LEVEL_FLOOR - 1, COMMAND_LEVEL_FLOOR])(
  'a state of level %i keeps that format in a restart, a snapshot and a restore',
  (level) => {
    const folder = mkdtempSync(join(tmpdir(), 'confman-rollback-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const [state, copy] = [join(folder, 'state.db'), join(folder, 'copy.db')];
    SqliteStateMachine.open(state, { create: { ...GENESIS, level } }).close();
    SqliteStateMachine.open(state).close();
    copyTo(state, copy);
    forkState(copy, { lineageId: '00000002', member: null, message: '', atMs: 1000 });
    for (const path of [state, copy]) {
      const { sqlite } = connectWriter(path);
      expect(sqlite.pragma('user_version', { simple: true })).toBe(level);
      sqlite.close();
    }
  },
);

test('a log of level 10 gives the state hash that 0.7.0 computed', () => {
  expect(replayLevel10().machine.hash()).toBe('58b12ed57fa68977c99bdc3aa60dc57d0fedf3701ac6b8126419e492e508070e');
});

test('a log of level 11 gives the state hash that 0.8.0 computed', () => {
  expect(replayLevel11().machine.hash()).toBe('80346ad895391a6fcd4db46c959b425a10c9a14307dcd0321600d1b7ebf213d5');
});

test('a log of levels 12 and 13 gives the state hash that 0.10.0 computed', () => {
  expect(replayLevel13().machine.hash()).toBe('148c2bd7c7533223f67ab791a0924b5340c9046bb360b0df63f554ca2c037f63');
});

/** Lists the fields of a JSON Schema, and the words of its enumerations. */
function namesIn(schema: unknown, path: string): readonly string[] {
  if (typeof schema !== 'object' || schema === null) return [];
  const { properties = {}, enum: words, ...rest } = schema as { readonly properties?: object; readonly enum?: readonly string[] };
  return [
    ...(words === undefined ? [] : [`${path}: ${words.join(' ')}`]),
    ...Object.entries(properties).flatMap(([name, inner]) => [`${path}.${name}`, ...namesIn(inner, `${path}.${name}`)]),
    ...Object.values(rest).flatMap((inner) => namesIn(inner, path)),
  ];
}

// The log treats documents as text, so no codec refuses what is new in one. Its route has to, with `requireCommandLevel`.
test('documents gain no field or word unless it needs the newest command level', async () => {
  const documents = Object.entries({ policy: Policy, rule: AccessRule, webhook: PutWebhookRequest });
  const names = documents.flatMap(([kind, schema]) => namesIn(z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }), kind));
  await expect(`${names.join('\n')}\n`).toMatchFileSnapshot('testing/documents.golden.txt');
});
