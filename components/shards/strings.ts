export const GROUP_STATE_LABELS = { active: 'active', retiring: 'retiring', retired: 'ended' } as const;

/** Formats a partition as the rows and columns of the map name it. */
export function formatHex(partition: number): string {
  return `0x${partition.toString(16).padStart(2, '0')}`;
}
