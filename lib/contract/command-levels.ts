/**
 * Levels of commands, which say what a program can apply. `server/state/levels.ts` has their meanings.
 *
 * The cluster has one level, which its state contains. It begins at the lowest, and a `raise-level` entry raises it once every member runs
 * a program that knows the next one, or later if the finalization is deferred (`upgrades.ts`). Until then nobody proposes at that level or
 * stores what it adds, so that members of two versions understand each other, and all can return to the older one.
 */

/** Lowest level that this program still supports. */
export const COMMAND_LEVEL_MIN = 1;
/** Lowest level at which a node serves: that of the previous release. */
export const COMMAND_LEVEL_FLOOR = 13;
/** Highest level that this program can apply. */
export const COMMAND_LEVEL_MAX = 14;
/** Level at which a new cluster begins. */
export const FIRST_LEVEL = 1;

/** `apply` marks its namespaces, and every other write there stops its keys. */
export const MANAGED_LEVEL = 14;
/** An undo takes the turn of other rollouts, and needs no working service. Nor does a new namespace. A metric can leave out services. */
export const REPAIRS_LEVEL = 14;

/** Replaced descriptions that are kept of a key. Replicas must agree on it, so another number needs another level. */
export const REPLACED_MAX = 20;
