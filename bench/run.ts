/** `npm run bench -- [NAME] [options]` runs a benchmark. Without a name, that is the comparison in main.ts. */
import { build } from './build.ts';

interface Benchmark {
  /** What has to be built first. */
  readonly needs: Parameters<typeof build>[0];
  /** The module runs when it is loaded, and reads its options from `process.argv`. */
  readonly run: () => Promise<unknown>;
}

const BENCHMARKS = new Map<string, Benchmark>([
  ['agent', { needs: 'server', run: async () => import('./agent.ts') }],
  ['batches', { needs: 'server', run: async () => import('./batches.ts') }],
  ['cli', { needs: 'server', run: async () => import('./cli.ts') }],
  ['console', { needs: 'all', run: async () => import('./console.ts') }],
  ['encrypted-search', { needs: 'server', run: async () => import('./encrypted-search.ts') }],
  ['frozen-endpoint', { needs: 'server', run: async () => import('./frozen-endpoint.ts') }],
  ['inheritance', { needs: 'server', run: async () => import('./inheritance.ts') }],
  ['regions', { needs: 'server', run: async () => import('./regions.ts') }],
  ['rollouts', { needs: 'server', run: async () => import('./rollouts.ts') }],
  ['sizing', { needs: 'all', run: async () => import('./sizing.ts') }],
  ['storm', { needs: 'server', run: async () => import('./storm.ts') }],
  ['timeline', { needs: 'server', run: async () => import('./timeline.ts') }],
  ['tokens', { needs: 'server', run: async () => import('./tokens.ts') }],
]);

const [name] = process.argv.slice(2);
const benchmark = BENCHMARKS.get(name ?? '');
if (benchmark !== undefined) {
  process.argv.splice(2, 1);
  build(benchmark.needs);
  await benchmark.run();
} else if (name === undefined || name.startsWith('-')) {
  await import('./main.ts');
} else {
  process.stderr.write(`bench: there is no benchmark ${name}; the names are ${[...BENCHMARKS.keys()].join(', ')}\n`);
  process.exitCode = 2;
}
