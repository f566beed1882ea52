/** How far a stream has come in every group. Positions never change, so streams share them and their tokens. */
import type { LogPosition } from '../../../lib/contract/model.ts';
import { DEFAULT_GROUP, REGISTRY_GROUP, formatFullVersion, formatVersion } from '../../../lib/contract/token.ts';
import { historyOf } from '../../consistency/token-check.ts';
import type { Routing } from '../routing/routing.ts';

export const LOG_START: LogPosition = { term: 0, index: 0 };
const NONE: ReadonlySet<string> = new Set();

type Cluster = Pick<Routing, 'engine' | 'map'>;

export class StreamPosition {
  /** A group that is missing here is at the start of its log: all its changes are news. */
  readonly groups: ReadonlyMap<string, LogPosition>;
  /** Retired groups that have no more changes for the stream. */
  readonly #endedGroups: ReadonlySet<string>;
  readonly #cluster: Cluster;
  #token: string | undefined;

  constructor(cluster: Cluster, groups: ReadonlyMap<string, LogPosition>, ended: ReadonlySet<string>) {
    this.#cluster = cluster;
    this.groups = groups;
    this.#endedGroups = ended.size === 0 ? NONE : ended;
  }

  /** Index up to which a group has no more changes for the stream. */
  indexIn(group: string): number {
    return this.#endedGroups.has(group) ? Infinity : (this.groups.get(group)?.index ?? 0);
  }

  /** Retired groups whose changes may not all have been sent. */
  get ending(): readonly string[] {
    return this.#cluster.map.archived.map(({ id }) => id).filter((id) => !this.#endedGroups.has(id));
  }

  withGroupAt(group: string, position: LogPosition): StreamPosition {
    return new StreamPosition(this.#cluster, new Map(this.groups).set(group, position), this.#endedGroups);
  }

  /** The position after the last change of a retired group. */
  withGroupEnded(group: string): StreamPosition {
    return new StreamPosition(this.#cluster, this.groups, new Set(this.#endedGroups).add(group));
  }

  /** Whether this position is behind the other in no group. */
  covers(other: StreamPosition): boolean {
    if (other === this) return true;
    for (const group of other.#endedGroups) if (!this.#endedGroups.has(group)) return false;
    for (const [group, { index }] of other.groups) if (this.indexIn(group) < index) return false;
    return true;
  }

  /** The later of two positions in each group. */
  merged(other: StreamPosition): StreamPosition {
    if (other.covers(this)) return other;
    const groups = new Map(this.groups);
    for (const [group, position] of other.groups) if (position.index > (groups.get(group)?.index ?? -1)) groups.set(group, position);
    return new StreamPosition(this.#cluster, groups, new Set([...this.#endedGroups, ...other.#endedGroups]));
  }

  /** Token to resume from, with histories. Undefined if the cluster has one group and nothing was read of it yet. */
  get token(): string | undefined {
    const { engine, map } = this.#cluster;
    if (this.#token === undefined && (map.epoch > 0 || this.indexIn(DEFAULT_GROUP) > 0))
      this.#token = this.#format((group, position) => formatFullVersion(historyOf(engine, group), group, position));
    return this.#token;
  }

  /** Token to resume from without histories, for people to read. */
  get version(): string {
    return this.#format(formatVersion);
  }

  #format(formatElement: (group: string, position: LogPosition) => string): string {
    const { groups, epoch } = this.#cluster.map;
    const elements = [...groups, ...this.ending].map((group) => formatElement(group, this.groups.get(group) ?? LOG_START));
    if (epoch > 0) elements.push(formatElement(REGISTRY_GROUP, { term: 0, index: epoch }));
    return elements.join(',');
  }
}
