/** The options that `run` and `render` share for supervising a program. */
import { HEALTH_CHECK_MS } from './checks.ts';
import { flagOption, textOption } from '../../../arguments.ts';
import { explain, UsageError } from '../../../exit.ts';
import { type Action, httpProbe, httpReload, tcpProbe } from '../probes/network.ts';
import { commandProbe } from '../render/run-command.ts';
import { durationOption } from '../subscription/open-settings.ts';
import type { Run } from '../../../declaration.ts';
import type { InstanceOptions } from '../../../../../lib/client/instance/types.ts';

export interface Supervision extends InstanceOptions {
  readonly probes: readonly Action[];
  readonly intervalMs: number;
  readonly reloadUrl: Action | null;
  /** Time in which a load balancer follows a change of readiness; null without `--drain`. */
  readonly drainMs: number | null;
}

export function supervisionOf(run: Run, starts: boolean): Supervision {
  const probes = [
    parsedOption(run, 'healthTcp', '--health-tcp', tcpProbe),
    parsedOption(run, 'healthHttp', '--health-http', (url) =>
      httpProbe(url, (text) => void run.io.stderr.write(`confman: ${text}\n`).catch(() => undefined)),
    ),
    parsedOption(run, 'healthCommand', '--health-command', (command) => commandProbe(command, run.io.cwd)),
  ].filter((probe) => probe !== null);
  const checked = probes.length > 0;
  const hasOption = (name: string): boolean => textOption(run, name) !== undefined;
  if (!checked && ['healthInterval', 'startupTimeout', 'liveness'].some(hasOption))
    throw new UsageError(
      '--health-interval, --startup-timeout and --liveness need a health check: --health-http, --health-tcp or --health-command',
    );
  const intervalMs = durationOption(run, 'healthInterval', HEALTH_CHECK_MS);
  if (intervalMs < 100 || intervalMs > 3_600_000) throw new UsageError('--health-interval is from 100ms to 1h');
  const drainMs = durationOption(run, 'drain', null);
  if (drainMs !== null && !hasOption('liveness')) throw new UsageError('--drain needs --liveness, on whose address it serves /ready');
  if (drainMs !== null && drainMs > 3_600_000) throw new UsageError('--drain is at most 1h');
  const reloadUrl = parsedOption(run, 'reloadUrl', '--reload-url', httpReload);
  return {
    starts,
    reloads: !starts || reloadUrl !== null || hasOption('signal'),
    settleMs: durationOption(run, 'settle', 250),
    splayMs: durationOption(run, 'splay', 0),
    graceMs: durationOption(run, 'grace', 10_000),
    // A reload takes effect a moment after its command has ended, so the first probe may still meet the old configuration.
    minUptimeMs: durationOption(run, 'minUptime', starts ? 10_000 : checked ? 2000 : 0),
    checked,
    startupMs: durationOption(run, 'startupTimeout', 60_000),
    // `run` sees its program exit, so it can give a slow start the rollout's whole time. The others see a crash only by the health check.
    limitsCandidates: !starts || hasOption('startupTimeout'),
    fallback: flagOption(run, 'fallback'),
    probes,
    intervalMs,
    reloadUrl,
    drainMs,
  };
}

export function parsedOption<T>(run: Run, name: string, flag: string, parse: (text: string) => T): T | null {
  const text = textOption(run, name);
  try {
    return text === undefined ? null : parse(text);
  } catch (cause) {
    throw new UsageError(`${flag}: ${explain(cause)}`, { cause });
  }
}

export const UNVERIFIED_RELOAD =
  'nothing verifies that a reload takes effect, so values that the program refuses count as working: add a health check such as --health-http';
