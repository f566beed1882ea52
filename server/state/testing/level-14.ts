/** A command for everything that level 14 adds. */
import type { CommandBody } from '../types.ts';

export const LEVEL_14_SAMPLES: readonly CommandBody[] = [];
