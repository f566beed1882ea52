/** The namespaces and keys that the applications of a soak follow. */

export const SOURCE = 'shared/prod';
/** Inherits from `SOURCE`. */
export const CONSUMER = 'shop/prod';
export const PLAIN = 'web/prod';
/** A rising number, written directly to `SOURCE` and `PLAIN`. */
export const COUNTER = 'counter';
/** Keys that change through rollouts. Instances reject a value that begins with `bad`. */
export const RELEASE_KEYS = [
  [CONSUMER, 'own'],
  [SOURCE, 'inherited'],
] as const;

/** Subscribers: those that take part in the rollouts of `CONSUMER`, its others, and those of `PLAIN`. */
export const SUBSCRIBERS = { instances: 50, consumer: 150, plain: 800 } as const;
/** Percentages of the stages of each rollout. */
export const STAGES = [10, 100] as const;
