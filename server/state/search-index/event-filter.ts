/** Filter for events. Every given field has to match. */
export interface EventFilter {
  readonly namespace: string | null;
  readonly key: string | null;
  readonly actor: string | null;
  /** Ids of further actors that match `actor`. */
  readonly actorAliases?: readonly string[] | undefined;
  readonly action: string | null;
}

export function hasEventFilter({ namespace, key, actor, action }: EventFilter): boolean {
  return (namespace ?? key ?? actor ?? action) !== null;
}
