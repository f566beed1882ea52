/**
 * Commands that a leader proposes by itself: the first API key of a new cluster, higher command levels, expiry, and the rest of large
 * deletions.
 */
import { FIRST_KEY_ID } from '../../lib/contract/names.ts';
import type { ProposeOutcome } from '../engine/types.ts';
import { encodeCommand } from '../state/codec.ts';
import type { CommandBody } from '../state/types.ts';
import type { NodeGroups } from './node-groups.ts';
import type { Logger, Runtime } from './runtime.ts';
import type { EncryptionReporter } from './node-encryption.ts';
import { COMMAND_LEVEL_FLOOR, COMMAND_LEVEL_MAX } from '../../lib/contract/command-levels.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import type { CommonLevel } from './levels.ts';
import { belowFloorReason, isBelowFloor } from './upgrade-status.ts';

export interface MaintenanceOptions {
  /** Of this node. */
  readonly name: string;
  readonly groups: Pick<NodeGroups, 'leads' | 'machine' | 'propose' | 'view'>;
  readonly runtime: Runtime;
  readonly group: string;
  /** Hash of the first API key, for the main group; null for groups without keys. */
  readonly seedKeyHash: string | null;
  readonly encryption?: EncryptionReporter | undefined;
  readonly retention: { readonly revisionsPerKey: number; readonly revisionsMs: number; readonly auditMs: number };
  /** Returns the highest command level that all members know; null while that is unknown. */
  readonly commonLevel: () => CommonLevel | null;
  readonly logger: Logger;
}

/** Shortest time between two attempts to raise the level. */
const RAISE_EVERY_MS = 1_000;
/** Time below the floor after which a node warns. A level that rises by itself has done so by then. */
const FLOOR_WARNING_MS = 10_000;
const EXPIRE_EVERY_MS = 60_000;
/** Interval between two expiries in a group whose log has not grown since. Its rows only become older. */
const EXPIRE_IDLE_MS = 3_600_000;
/** Maximum number of rows that one `expire` removes, so that its transaction does not delay the loop. */
const EXPIRE_ROWS_MAX = 500;
/** Maximum number of entries that one `sweep-deletions` ends: about as much work as a batch of writes. */
const SWEEP_ROWS_MAX = 500;
/** Pause between two sweeps, in which other commands have the log to themselves. */
const SWEEP_PAUSE_MS = 25;
const IDEMPOTENCY_MS = 24 * 3600 * 1000;
const IDEMPOTENCY_KEEP = 10_000;
const PROPOSE_TIMEOUT_MS = 5000;

export class Maintenance {
  readonly #options: MaintenanceOptions;
  #isSeeding = false;
  #isRaising = false;
  #nextRaiseMs = 0;
  #floorWarningMs: number | null = null;
  #isExpiring = false;
  #isSweeping = false;
  #nextExpireMs: number;
  /** Index and time of the last `expire` that left nothing to remove. */
  #lastExpiry: { readonly index: number; readonly ms: number } | null = null;

  constructor(options: MaintenanceOptions) {
    this.#options = options;
    this.#nextExpireMs = options.runtime.monotonicMs() + EXPIRE_EVERY_MS;
  }

  /** Called at every tick of the node, for every group. */
  tick(): void {
    this.#warnBelowFloor();
    if (!this.#isLeader()) return;
    // Any other command would stamp the group, which then would never be seeded.
    if (this.#awaitsSeed()) return this.#seed();
    this.#raiseLevel();
    this.#sweep();
    const { runtime } = this.#options;
    if (runtime.monotonicMs() < this.#nextExpireMs || this.#isExpiring || this.#isIdle()) return;
    this.#isExpiring = true;
    this.#expire();
  }

  #awaitsSeed(): boolean {
    const { groups, group, seedKeyHash } = this.#options;
    return seedKeyHash !== null && groups.machine(group)?.lastStamp() === null;
  }

  #isIdle(): boolean {
    const { groups, group, runtime } = this.#options;
    const at = this.#lastExpiry;
    return at !== null && groups.machine(group)?.applied().index === at.index && runtime.monotonicMs() - at.ms < EXPIRE_IDLE_MS;
  }

  #warnBelowFloor(): void {
    const { name, groups, group, runtime, logger } = this.#options;
    const machine = group === DEFAULT_GROUP ? groups.machine(group) : null;
    if (machine === null || !isBelowFloor(machine)) return;
    this.#floorWarningMs ??= runtime.monotonicMs() + FLOOR_WARNING_MS;
    if (runtime.monotonicMs() < this.#floorWarningMs) return;
    this.#floorWarningMs = Infinity;
    const { text, help } = belowFloorReason(name, machine.level());
    logger('warn', 'level-too-low', { detail: `${text} ${help}` });
  }

  #isLeader(): boolean {
    return this.#options.groups.leads(this.#options.group);
  }

  /** A leader that still applies the entries of earlier terms may miss a member, or take an old cluster for a new one. */
  #hasCaughtUp(): boolean {
    const { groups, group } = this.#options;
    return groups.machine(group)?.applied().term === groups.view(group).term;
  }

  /**
   * Seeds a new cluster, which is one without any stamp in its log, and raises its level in the same append. It has nothing to return to, so
   * neither an absent member nor one that defers finalization keeps it from serving.
   */
  #seed(): void {
    const { seedKeyHash, encryption, commonLevel } = this.#options;
    const level = commonLevel()?.level ?? COMMAND_LEVEL_MAX;
    if (seedKeyHash === null || this.#isSeeding || !this.#hasCaughtUp() || level < COMMAND_LEVEL_FLOOR) return;
    // Nobody can write before there is an API key, so a cluster whose seed activates an encryption key never stores plaintext.
    const encryptionKeyId = encryption?.()?.keyIds[0];
    this.#isSeeding = true;
    this.#propose({ type: 'seed', keyId: FIRST_KEY_ID, name: 'admin', secretHash: seedKeyHash, encryptionKeyId }, () => {
      this.#isSeeding = false;
    });
    this.#raiseTo(level);
  }

  /** Level that the group may have now; null if it has to keep its own. */
  #targetLevel(): number | null {
    const { groups, group, commonLevel } = this.#options;
    // The other groups follow, so that one entry finalizes an upgrade, and no group is ever ahead of the level that the status shows.
    if (group !== DEFAULT_GROUP) return groups.machine(DEFAULT_GROUP)?.level() ?? null;
    const common = commonLevel();
    return common !== null && !common.isDeferred && this.#hasCaughtUp() ? common.level : null;
  }

  #raiseLevel(): void {
    const { groups, group, runtime } = this.#options;
    const machine = groups.machine(group);
    if (machine === null || this.#isRaising || runtime.monotonicMs() < this.#nextRaiseMs) return;
    const level = this.#targetLevel();
    if (level !== null && level > machine.level()) this.#raiseTo(level);
  }

  #raiseTo(level: number): void {
    const { group, runtime, logger } = this.#options;
    this.#nextRaiseMs = runtime.monotonicMs() + RAISE_EVERY_MS;
    this.#isRaising = true;
    this.#propose({ type: 'raise-level', level }, (outcome) => {
      this.#isRaising = false;
      if (outcome.kind === 'applied') logger('info', 'level-raised', { group, commandLevel: level });
    });
  }

  /** Continues deletions of namespaces, one portion at a time. */
  #sweep(): void {
    const { groups, group, runtime } = this.#options;
    if (this.#isSweeping || !this.#isLeader() || groups.machine(group)?.isSweeping() !== true) return;
    this.#isSweeping = true;
    this.#propose({ type: 'sweep-deletions', rowsMax: SWEEP_ROWS_MAX }, () => {
      runtime.after(SWEEP_PAUSE_MS, () => {
        this.#isSweeping = false;
        this.#sweep();
      });
    });
  }

  /** Removes a bounded number of expired rows, and continues at once if there may be more. */
  #expire(): void {
    const { retention, runtime } = this.#options;
    const now = runtime.wallMs();
    const body: CommandBody = {
      type: 'expire',
      revisionsPerKey: retention.revisionsPerKey,
      revisionsBeforeMs: Math.max(0, now - retention.revisionsMs),
      auditBeforeMs: Math.max(0, now - retention.auditMs),
      idempotencyBeforeMs: Math.max(0, now - IDEMPOTENCY_MS),
      idempotencyKeep: IDEMPOTENCY_KEEP,
      rowsMax: EXPIRE_ROWS_MAX,
    };
    this.#propose(body, (outcome) => {
      const hasMore = outcome.kind === 'applied' && outcome.applied.result?.kind === 'done' && outcome.applied.result.more === true;
      if (hasMore && this.#isLeader()) return this.#expire();
      this.#isExpiring = false;
      if (outcome.kind === 'applied') this.#lastExpiry = { index: outcome.applied.position.index, ms: runtime.monotonicMs() };
      this.#nextExpireMs = runtime.monotonicMs() + EXPIRE_EVERY_MS;
    });
  }

  #propose(body: CommandBody, settle: (outcome: ProposeOutcome) => void): void {
    const { groups, group, runtime } = this.#options;
    const raisesLevel = body.type === 'seed' && body.encryptionKeyId !== undefined;
    const bytes = encodeCommand({
      level: raisesLevel ? COMMAND_LEVEL_FLOOR : (groups.machine(group)?.level() ?? 1),
      actor: { keyId: 'system', name: 'system' },
      requestId: `system-${body.type}`,
      idempotency: null,
      body,
    });
    groups.propose(group, {
      bytes,
      deadlineMs: runtime.monotonicMs() + PROPOSE_TIMEOUT_MS,
      forward: 'never',
      frees: true,
      forwarded: true,
      raisesLevel,
      settle,
    });
  }
}
