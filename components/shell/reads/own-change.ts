import { formatBareToken, parseToken, REGISTRY_GROUP, TokenError } from '../../../lib/contract/token.ts';

export interface OwnChange {
  readonly version: string;
  readonly included: boolean;
}

/**
 * Checks whether a response includes the user's saves, given newest first. Returns the first save that it lacks, or else the newest one;
 * null if no save belongs to the logs that were read, as after a restore from a backup.
 */
export function ownChange(readToken: string | null, saves: readonly string[]): OwnChange | null {
  try {
    const served = parseToken(readToken ?? '');
    const changes = saves
      .flatMap((save) => parseToken(save))
      .flatMap((save) => {
        const log = served.find(({ group, history }) => group === save.group && history === save.history);
        return log === undefined || log.group === REGISTRY_GROUP
          ? []
          : [{ version: formatBareToken([save]), included: log.index >= save.index }];
      });
    return changes.find(({ included }) => !included) ?? changes[0] ?? null;
  } catch (error) {
    if (error instanceof TokenError) return null;
    throw error;
  }
}
