import { expect, test } from 'vitest';
import { GroupRounds } from './group-rounds.ts';

test('a group that hangs is left out of later rounds, and its late failure is reported once', async () => {
  const rounds = new GroupRounds({ after: (_ms, callback) => (setImmediate(callback), () => undefined) });
  const started: string[] = [];
  let fail = (_error: Error): void => undefined;
  const work = async (group: string): Promise<boolean> => {
    started.push(group);
    return group === 'slow' ? new Promise((_resolve, reject) => void (fail = reject)) : true;
  };
  expect([await rounds.run(['slow', 'a'], work), await rounds.run(['slow', 'a'], work)]).toEqual([false, false]);
  expect(started).toEqual(['slow', 'a', 'a']);
  fail(new Error('late'));
  await expect(rounds.run(['a'], work)).rejects.toThrow('late');
  expect(await rounds.run(['slow', 'a'], async () => true)).toBe(true);
});
