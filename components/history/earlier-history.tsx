import type { ReactElement } from 'react';
import { isKey, isNamespace } from '../../lib/contract/names.ts';
import { paths } from '../shell/paths.ts';
import { Link } from '../ui/link.tsx';
import { formerNameIn } from '../../lib/contract/text-v06.ts';

export interface EarlierHistoryProps {
  readonly namespace: string;
  readonly entryKey?: string | undefined;
  readonly messages: readonly string[];
}

/** Link to the history under a former name, which the message of a rename records. */
export function EarlierHistory({ namespace, entryKey, messages }: EarlierHistoryProps): ReactElement | null {
  const path = formerNameIn(messages, 'namespace', namespace);
  const key = entryKey === undefined ? '' : formerNameIn(messages, 'key', entryKey);
  if (!isNamespace(path) && !isKey(key)) return null;
  const [name, href] = isNamespace(path)
    ? [path, entryKey === undefined ? paths.changes(path) : paths.history(path, entryKey)]
    : [key, paths.history(namespace, key)];
  return (
    <Link href={href} className="block px-4 pb-3 text-sm break-words text-accent hover:underline">
      Earlier history under {name}
    </Link>
  );
}
