/** The query for audit events. */
import type { AuditAction, AuditEvent } from '../../../lib/contract/model.ts';
import type { Scope } from '../identity/key-types.ts';

export type FoldedEvent = readonly [key: string | null, action: AuditAction, oldRevision: number | null, newRevision: number | null];

export interface AuditQueries {
  /**
   * Audit events. Times are `[fromMs, toMs)`, `namespace` covers whole segments, and `search` is a text that events contain. A page may be
   * empty and still have more: continue with `before` = `next`.
   */
  audit: {
    readonly q: {
      /** Retired group whose events to read; by default the group's own. `asOf` then belongs to that group's log. */
      readonly of?: string | undefined;
      readonly scope: Scope;
      readonly namespace: string | null;
      /** Whether namespaces below `namespace` count as well; true by default. */
      readonly subtree?: boolean | undefined;
      readonly key: string | null;
      /** Name or id of the actor. */
      readonly actor: string | null;
      /** Ids of further actors that match `actor`. */
      readonly actorAliases?: readonly string[] | undefined;
      /** Id that the actor must have. It has no index: set `actor` too. */
      readonly actorId?: string | undefined;
      readonly action: string | null;
      /** Id of a change. */
      readonly change?: string | undefined;
      readonly search: string | null;
      /** Ids of actors whose events all match `search`. */
      readonly searchAliases?: readonly string[] | undefined;
      readonly fromMs: number | null;
      readonly toMs: number | null;
      readonly before: { readonly hlc: string; readonly index: number; readonly ordinal: number } | null;
      readonly asOf: number | null;
      readonly rowsMax: number;
      /** Whether a page may go on to the end of a large batch, with its entries in `folded`. Not with `key`, `action` or `search`. */
      readonly fold?: boolean | undefined;
      /** A finer `fromMs`: events below this stamp are left out. */
      readonly fromHlc?: string | undefined;
    };
    readonly a: {
      readonly rows: readonly (AuditEvent & {
        readonly index: number;
        readonly ordinal: number;
        /** The events of entries that follow this one in its command and namespace, newest first. */
        readonly folded?: readonly FoldedEvent[] | undefined;
      })[];
      readonly more: boolean;
      readonly next: { readonly hlc: string; readonly index: number; readonly ordinal: number } | null;
      readonly oldestKeptMs: number | null;
    };
  };
}
