import type { ClientStatus } from '../../lib/contract/client-status.ts';
import type { Tone } from '../ui/badge.tsx';

export const STATUS_TONES: Readonly<Record<ClientStatus, Tone>> = {
  exited: 'bad',
  fallback: 'bad',
  failing: 'bad',
  recovering: 'bad',
  'locked-out': 'bad',
  rejected: 'bad',
  waiting: 'accent',
  unready: 'accent',
  switching: 'accent',
  stalled: 'bad',
  disconnected: 'neutral',
  behind: 'warn',
  unconfirmed: 'neutral',
  candidate: 'accent',
  unknown: 'neutral',
  current: 'ok',
};
