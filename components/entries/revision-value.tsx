import type { ReactElement } from 'react';
import type { Revision } from '../../lib/contract/model.ts';
import { PlainValue } from './plain-value.tsx';
import { MASK, useMasking } from '../policies/secret-masking.tsx';
import { RestrictedTag } from '../restricted/restricted-tag.tsx';
import { PurgedTag } from '../restricted/purged.tsx';

/** A value on one line of a list, masked if it is a secret. */
export function RevisionValue({
  revision: { namespace, key, value, type, restricted, purged, secret },
  isSecret,
}: {
  readonly revision: Pick<Revision, 'namespace' | 'key' | 'value' | 'type' | 'restricted' | 'purged' | 'secret'>;
  /** Whether the source of an inherited value masks it. */
  readonly isSecret?: boolean | undefined;
}): ReactElement {
  const { masked } = useMasking(namespace, key, [value], isSecret ?? secret);
  if (purged === true) return <PurgedTag />;
  if (restricted === true) return <RestrictedTag />;
  if (value === null || masked) return <span className="text-xs text-ink-soft">{value === null ? 'deleted' : MASK}</span>;
  return <PlainValue value={value} type={type} />;
}
