import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { type DesiredState, EMPTY_STATE } from '../supervision/desired.ts';
import { Driver, type DriverOptions } from '../supervision/driver.ts';
import { RELOAD_URL, Reloader } from './reloader.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'confman-reloader-'));
  vi.useFakeTimers({ now: 0 });
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(folder, { recursive: true });
});

/** Three files with the commands a, b and a, and a reload URL. */
function prepare(succeeds: (command: string) => Promise<boolean> | boolean): {
  reloader: Reloader;
  ran: string[];
  of: (text: string) => DesiredState;
} {
  const targets = ['a', 'b', 'a'].map((command, at) => ({ template: '', file: join(folder, String(at)), command }));
  const ran: string[] = [];
  const reloader = new Reloader({
    targets,
    hasReloadUrl: true,
    fileOptions: { mode: 0o600, inPlace: false },
    saved: { isPending: () => false, setPending: () => undefined },
    runCommand: async (command) => {
      ran.push(`${Date.now()} ${command === RELOAD_URL ? 'url' : command}`);
      return (await succeeds(command)) ? null : { failure: { source: 'reload' }, text: '' };
    },
    print: async () => Promise.resolve(),
    onNotice: () => undefined,
  });
  const of = (text: string): DesiredState => ({
    ...EMPTY_STATE,
    files: text,
    rendered: { ...EMPTY_STATE.rendered, files: targets.map((target) => ({ ...target, text })) },
  });
  return { reloader, ran, of };
}

test('commands run one by one, equal ones once, and a failed one again with growing pauses until it succeeds', async () => {
  const { reloader, ran, of } = prepare((command) => command !== 'a' || Date.now() > 10_000);
  const accept = vi.fn<() => number>(() => Date.now());
  const options = {
    minUptimeMs: 0,
    source: {
      accept,
      reportRejection: () => undefined,
      reportRunning: () => undefined,
      views: new Map(),
      permits: null,
      saved: { trial: { end: () => undefined } },
    },
    workload: { reload: async (desired: DesiredState) => reloader.attempt(desired), usage: () => EMPTY_STATE },
    onNotice: () => undefined,
  };
  new Driver(of('1'), null, options as unknown as DriverOptions).dispatch({ type: 'begin' });
  await vi.advanceTimersByTimeAsync(100_000);
  expect(ran).toEqual(['0 a', '0 b', '1000 a', '3000 a', '7000 a', '15000 a', '15000 url']);
  expect(accept.mock.results.map(({ value }) => Math.round(Number(value) / 1000))).toEqual([15]);
});

test('commands run again when their file changes while they run', async () => {
  const { reloader, ran, of } = prepare(async () => new Promise((resolve) => setTimeout(resolve, 10, true)));
  const attempts = Promise.all([reloader.attempt(of('1')), reloader.attempt(of('2')), reloader.attempt(of('2'))]);
  await vi.advanceTimersByTimeAsync(1000);
  expect([await attempts, ran]).toEqual([
    [null, null, null],
    ['0 a', '10 b', '20 url', '30 a', '40 b', '50 url'],
  ]);
});
