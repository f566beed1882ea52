/** The size of a batch: one atomic write, change request or rollout. Every limit that depends on it is derived from here. */

/** Maximum number of operations. Replicas must agree on it, so another number needs another command level. */
export const BATCH_OPERATIONS_MAX = 1000;
/** The same in writes that were stored up to 0.6.0. */
export const BATCH_OPERATIONS_MAX_V06 = 128;
/** Maximum bytes of all keys and values. */
export const BATCH_BYTES_MAX = 4 * 1024 * 1024;
/** Bytes of keys, values and descriptions with which a full batch still fits in a record of etcd. */
export const ETCD_BATCH_BYTES_MAX = 1024 * 1024;
/** Maximum number of audit events of one command: one per operation, and a few about its namespace, request and rollout. */
export const COMMAND_EVENTS_MAX = BATCH_OPERATIONS_MAX + 16;
