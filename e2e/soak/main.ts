/** `npm run soak -- [--minutes 30] [raft] [postgres] [etcd]` soaks the logs in turn, each in its own process. Needs Linux. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { type Subject, SUBJECTS } from './outages.ts';
import { Soak } from './soak.ts';

async function soakOne(name: string, start: () => Promise<Subject>, minutes: number, signal: AbortSignal): Promise<boolean> {
  let failures = 0;
  const report = (text: string, ok?: boolean): void => {
    if (ok === false) failures += 1;
    const mark = ok === undefined ? '' : ok ? 'ok' : 'FAILED';
    process.stdout.write(`${(performance.now() / 60_000).toFixed(1).padStart(5)} min  ${name.padEnd(9)}${mark.padEnd(7)}${text}\n`);
  };
  const logDir = join('.build', 'soak', name);
  const subject = await start();
  try {
    await new Soak({ subject, minutes, logDir, signal, report }).run();
  } catch (error) {
    report(String(error), false);
  } finally {
    await subject.remove?.();
  }
  report(failures === 0 ? 'soak passed' : `soak failed; the logs are in ${logDir}`);
  return failures === 0;
}

async function main(): Promise<number> {
  const { values, positionals } = parseArgs({ options: { minutes: { type: 'string', default: '30' } }, allowPositionals: true });
  const names = positionals.length > 0 ? positionals : [...SUBJECTS.keys()];
  if (!(Number(values.minutes) >= 1) || names.some((name) => !SUBJECTS.has(name))) {
    process.stderr.write('usage: npm run soak -- [--minutes N] [raft] [postgres] [etcd]; N is at least 1\n');
    return 2;
  }
  const stop = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => stop.abort());
  const only = SUBJECTS.get(names.join());
  if (only !== undefined) return (await soakOne(names.join(), only, Number(values.minutes), stop.signal)) ? 0 : 1;
  let hasFailed = false;
  for (const name of names) {
    if (stop.signal.aborted) return 1;
    const child = fork(import.meta.filename, ['--minutes', values.minutes, name]);
    stop.signal.addEventListener('abort', () => child.kill());
    await once(child, 'exit');
    hasFailed ||= child.exitCode !== 0;
  }
  return hasFailed ? 1 : 0;
}

// The writers of a failed run would retry for ever.
process.exit(await main());
