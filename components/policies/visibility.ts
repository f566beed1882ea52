/** Who can see a value, in the same words wherever the console offers the choice. */
export const VISIBILITY_HINTS = {
  Plain: 'Shown to every reader.',
  Masked: 'Hidden only from onlookers: any reader can show it.',
  Restricted: 'Reading needs the reveal permission, and is audited.',
} as const;

export type Visibility = keyof typeof VISIBILITY_HINTS;
