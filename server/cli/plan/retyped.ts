import { RETYPE_MARK } from '../../../lib/changes/plan-import.ts';
import { MESSAGE_CHARS_MAX } from '../../../lib/contract/schemas/common.ts';
import type { Change, Plan } from './plan.ts';

/** Returns the namespaces in which files change a type, and no option does. */
export function retypedNamespaces({ changes = [] }: Partial<Plan> = {}): ReadonlySet<string> {
  const by = (cause: Change['retypedBy']): string[] => changes.flatMap((one) => (one.retypedBy === cause ? one.namespace : []));
  const corrected = new Set(by('option'));
  return new Set(by('file').filter((namespace) => !corrected.has(namespace)));
}

export const markedMessage = (message = ''): string => `${RETYPE_MARK} ${message}`.slice(0, MESSAGE_CHARS_MAX).toWellFormed().trim();
