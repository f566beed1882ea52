/** A sample of every command and field that level 6 adds. */
import type { CommandBody } from '../types.ts';

export const LEVEL_6_SAMPLES: readonly CommandBody[] = [];
