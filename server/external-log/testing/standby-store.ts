/** A store that keeps a log, and survives the loss of one of its servers. */
export interface StandbyStore {
  /** URL of the store for `--log`. */
  readonly url: string;
  /** Kills the server that accepts writes, as `kill -9` does. Another one accepts them after `downtime`. */
  failOver(downtime: () => Promise<unknown>): Promise<void>;
  /** Starts the killed server again, as a follower of the others. */
  restore(): Promise<void>;
  /** Kills servers so that no other one can accept writes before `boot`. */
  crash(): Promise<void>;
  boot(): Promise<void>;
  /** Pauses the server that accepts writes, until `resume`. */
  pause(): Promise<void>;
  resume(): void;
  remove(): Promise<void>;
}
