/** Tells the servers of a store apart, and orders those that descend from each other. */

/** A field is absent if the store has no such fact, or hides it. */
export interface ServerIdentity {
  /** Shared by a server and its physical copies. A dump, logical replication and `pg_upgrade` lead to another one. */
  readonly system?: string | undefined;
  /** Rises with each promotion of a standby. It orders only servers of one system. */
  readonly timeline?: number | undefined;
}

/** Whether two servers are known to be unrelated, so that neither is the newer one. */
export function isOtherSystem(a: ServerIdentity, b: ServerIdentity): boolean {
  return a.system !== undefined && b.system !== undefined && a.system !== b.system;
}

/** Whether `a` has replaced `b` in a failover. Servers whose system is unknown are presumed to be related. */
export function isPromotedAfter(a: ServerIdentity, b: ServerIdentity): boolean {
  return !isOtherSystem(a, b) && a.timeline !== undefined && b.timeline !== undefined && a.timeline > b.timeline;
}
