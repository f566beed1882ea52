import type { ReactElement } from 'react';
import type { Revision } from '../../lib/contract/model.ts';
import { historyText } from '../catalogue/history.ts';
import { PlainValue } from '../config/plain-value.tsx';
import { MASK, useMasking } from '../config/secret.tsx';

/** A value on one line of a list, masked if it is a secret. */
export function RevisionValue({
  revision: { namespace, key, value, type },
}: {
  readonly revision: Pick<Revision, 'namespace' | 'key' | 'value' | 'type'>;
}): ReactElement {
  const { masked } = useMasking(namespace, key, [value]);
  if (value === null || masked) return <span className="text-xs text-ink-soft">{value === null ? historyText.deleted : MASK}</span>;
  return <PlainValue value={value} type={type} />;
}
