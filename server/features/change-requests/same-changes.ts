/** Compares the changes of two requests. Others can see what follows from that, so it must confirm no guess of a restricted value. */
import { type Content, compareValues } from '../../../lib/contract/compare-values.ts';
import { isRestricted } from '../../../lib/contract/restricted.ts';
import type { Services } from '../../services/context.ts';
import type { RequestChangeRow } from '../../state/types.ts';
import type { FoundRequest } from './read.ts';

type Request = Pick<FoundRequest, 'namespace' | 'terms' | 'changes'>;

/** A change as it is compared. A restricted value counts only if the user who has asked for its publication may reveal it. */
export function contentOf({ rules }: Pick<Services, 'rules'>, { namespace, terms }: Request, change: RequestChangeRow): Content {
  return { ...change, mayBeGuess: terms?.reveals !== true && isRestricted(rules.restrictions, namespace, change.key) };
}

export function hasSameChanges(services: Pick<Services, 'rules'>, a: Request, b: Request): boolean {
  const others = new Map(b.changes.map((change) => [change.key, contentOf(services, b, change)]));
  return (
    a.changes.length === others.size &&
    a.changes.every((change) => compareValues(contentOf(services, a, change), others.get(change.key) ?? { op: 'none' }) === 'equal')
  );
}
