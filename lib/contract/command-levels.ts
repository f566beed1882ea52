/**
 * Levels of commands, which say what a program can apply. This is their whole history, and the meaning of a level never changes:
 *
 *     1  the first release
 *     2  groups: changes of the registry, steps of moves, preconditions on versions of another group
 *     3  people: documents, sign-ins, the epoch by which a change was judged; numbers of changes, which moves bring with the rows
 *     4  descriptions of entries, change requests, local users; tables that move with their namespace
 *     5  encrypted values, rewrites, purges and scrubs
 *     6  removals of users, required keys, superseded and ordered requests, redactions, encrypted webhooks
 *
 * The cluster has one level, which its state contains. It begins at the lowest, and a `raise-level` entry raises it once every member runs
 * a program that knows the next one. Until then nobody proposes at that level, so that members of two versions understand each other.
 */

/** Highest level that this program can apply. */
export const COMMAND_LEVEL_MAX = 6;

/** Lowest level at which commands and events have the ids of actors and the epoch of the rules. */
export const PEOPLE_LEVEL = 3;

/** Lowest level at which every withdrawal of a user's access begins a new epoch, and commands for the whole cluster are guarded by it. */
export const REVIEW_LEVEL = 4;

/** Lowest level at which values can be encrypted and purged. */
export const ENCRYPTION_LEVEL = 5;

/** Lowest level at which removals of users and the issuers of credentials are stored, and local users can be changed. */
export const IDENTITY_LEVEL = 6;

/** Lowest number of a change. Clients see 1 if there never was one. */
export const FIRST_CHANGE = 2;
