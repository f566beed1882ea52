'use client';

import { API_LIMITS, type BatchLimits } from '../../../lib/changes/batches.ts';
import { useConsole } from '../../shell/console-provider.tsx';

export function useCapabilities(): BatchLimits {
  return useConsole().session.capabilities ?? API_LIMITS;
}
