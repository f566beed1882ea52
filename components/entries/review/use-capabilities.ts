'use client';

import { type Capabilities, CAPABILITIES_V06 } from '../../../lib/changes/capabilities.ts';
import { useConsole } from '../../shell/console-provider.tsx';

/** What the cluster supported when the console was loaded. An upgrade only adds to that. */
export function useCapabilities(): Capabilities {
  return useConsole().session.capabilities ?? CAPABILITIES_V06;
}
