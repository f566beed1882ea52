/**
 * Decides which primary a node uses, and whether it may write there (rule L13).
 *
 * 1. A primary that was promoted after another one of its system replaces it.
 * 2. Otherwise a node follows its address, if the server there has the log. If it lacks the log, or may be a replaced primary, the node stays
 *    and does not write.
 * 3. Of several servers, one with the log comes first, then one that accepts writes, then the current one.
 * 4. If two of them have the log and accept writes, the node writes to neither.
 */
import { isPromotedAfter, type ServerIdentity } from '../server-identity.ts';

export interface Candidate extends ServerIdentity {
  /** `host:port` in the setting `log`. */
  readonly address: string;
  /** Start time of the server, which distinguishes servers behind one address. */
  readonly instance: string;
  readonly hasLog: boolean;
  readonly isWritable: boolean;
}

export interface Choice<T extends Candidate> {
  /** Null if there is no primary, or no reason to prefer one. */
  readonly server: T | null;
  /** Why nothing may be written. */
  readonly refusal?: string | undefined;
  /** Whether the log may continue on another primary than `server`. */
  readonly hasRival?: boolean | undefined;
  /** The address of `server`, if it leads to a replaced primary by now. */
  readonly staleAddress?: string | undefined;
}

/**
 * @param seen the primary that each address leads to, if any
 * @param current the server that the node has used last
 * @param isWorking whether the node's sessions there still work, wherever its address leads
 */
export function chooseServer<T extends Candidate>(seen: readonly T[], current: T | null, isWorking: boolean): Choice<T> {
  const isCurrent = ({ instance }: T): boolean => instance === current?.instance;
  const unseen = isWorking && !seen.some(isCurrent) ? current : null;
  const successor = seen.find(({ address }) => address === unseen?.address);
  const isLeft = unseen === null || (successor?.hasLog === true && !isPromotedAfter(unseen, successor));
  const pool = isLeft ? seen : [unseen, ...seen];

  const preference = (each: T): number =>
    8 * Number(each.hasLog) + 4 * Number(each.isWritable) + 2 * Number(isCurrent(each)) + Number(each.address === current?.address);
  const ranked = pool.filter((each) => !pool.some((other) => replaces(other, each))).toSorted((a, b) => preference(b) - preference(a));
  const [best] = ranked;
  if (best === undefined) return { server: null };

  const rival = ranked.find(({ instance, hasLog, isWritable }) => instance !== best.instance && hasLog && isWritable);
  if (rival !== undefined) {
    const refusal = `${best.address} and ${rival.address} both accept writes to this log, and neither is known to have replaced the other: stop one, or revoke INSERT on confman_record there`;
    return { server: ranked.find(isCurrent) ?? null, refusal, hasRival: true };
  }
  return best === unseen && successor !== undefined ? stay(best, successor) : { server: best };
}

/** Without both system identifiers, only the log suggests that two servers are related. */
function replaces(a: Candidate, b: Candidate): boolean {
  return isPromotedAfter(a, b) && (a.hasLog || !b.hasLog || isSameSystem(a, b));
}

function isSameSystem(a: Candidate, b: Candidate): boolean {
  return a.system !== undefined && a.system === b.system;
}

/** The choice of a node that stays at its server, although its address leads to another one. */
function stay<T extends Candidate>(server: T, successor: T): Choice<T> {
  const { address, hasLog, timeline } = successor;
  if (isSameSystem(server, successor) && isPromotedAfter(server, successor)) return { server, staleAddress: address };
  const refusal = hasLog
    ? `${address} now leads to a server on the lower timeline ${timeline}, and without pg_control_system() a copy looks like a replaced primary: stop the server that is obsolete`
    : `${address} now leads to a server that lacks this log: copy the database there, or point the address back`;
  return { server, refusal, hasRival: hasLog };
}
