/** Who has taken part in a request. Part of the contract in `../types.ts`. */

export interface Participant {
  readonly id: string;
  readonly name: string;
  /** From command level 6 on, the epoch of the rules by which they acted. It shows whether that was before a removal of the user. */
  readonly epoch?: number | undefined;
}

export interface Authorship {
  readonly namespace: string;
  readonly author: Participant;
  readonly createdMs: number;
  /** Everybody who wrote an iteration. */
  readonly writers: readonly { readonly id: string; readonly aliases: readonly string[] }[];
}
