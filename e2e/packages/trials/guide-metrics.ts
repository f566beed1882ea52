/** The policies that the guide to rollouts prints, and then those of the guide to their metrics. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Metric } from '../../../lib/contract/rollouts.ts';

const PAGES = ['guides/rollouts.md', 'guides/rollout-metrics.md']
  .map((page) => readFileSync(join(import.meta.dirname, '../../../docs', page), 'utf8'))
  .join('\n');

/** The arguments of each `policy set`, as a shell splits them. The programs of the trials export no `queue_age_seconds`. */
export const GUIDE_COMMANDS = [...PAGES.matchAll(/^ {4}confman (policy set .*?)\n\n/gms)]
  .filter(([text]) => !text.includes('queue_age_seconds'))
  .map(([, command]) =>
    execFileSync('sh', ['-c', `printf '%s\\0' ${command}`], { encoding: 'utf8' })
      .split('\0')
      .slice(0, -1),
  );

const FIELD = 'rollout.metrics=';
const printed = GUIDE_COMMANDS.flat()
  .findLast((word) => word.startsWith(FIELD))!
  .slice(FIELD.length);

/** Its metrics with windows of one minute, for scrapes every 5 s. */
export const QUICK_METRICS = JSON.parse(printed.replaceAll('[3m]', '[1m]').replace('> 210', '> 90')) as readonly [Metric, Metric, Metric];
