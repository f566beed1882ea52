import { formatNumber } from '../ui/format.ts';

/** Formats a measured duration, with a decimal if it is short. */
export function formatDuration(value: number): string {
  if (value < 10) return `${value.toFixed(1)} ms`;
  return value < 10_000 ? `${formatNumber(Math.round(value))} ms` : `${(value / 1000).toFixed(1)} s`;
}

export function formatTime(value: number): string {
  return value < 9995 ? `${value.toFixed(1)} ms` : `${(value / 1000).toFixed(2)} s`;
}
