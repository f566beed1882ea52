import type { Runtime } from '../../node/runtime.ts';

/** A runtime in which no time passes and nothing runs by itself. */
export const frozenRuntime: Runtime = {
  monotonicMs: () => 0,
  wallMs: () => 1000,
  random: () => 0,
  soon: () => undefined,
  defer: () => undefined,
  after: () => () => undefined,
};
