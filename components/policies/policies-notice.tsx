'use client';

import type { ReactElement } from 'react';
import { cx } from '../ui/cx.ts';
import type { Policies } from './environment.tsx';

export const POLICIES_FAILED = 'Settings could not be loaded. Until a retry succeeds, values are masked and cannot be saved.';

/** Says that policies are missing because their read has failed. */
export function PoliciesNotice({ policies, className }: { readonly policies: Policies; readonly className?: string }): ReactElement | null {
  return policies.hasFailed ? <output className={cx('block text-xs text-warn', className)}>{POLICIES_FAILED}</output> : null;
}
