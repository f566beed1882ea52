/** A duration for users, rounded down to one unit: "22 s", "6 min". */
export function durationText(ms: number): string {
  const seconds = Math.floor(ms / 1000);
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)} min`;
  if (seconds < 172_800) return `${Math.floor(seconds / 3600)} h`;
  return `${Math.floor(seconds / 86_400)} d`;
}

/** Like `durationText`, for times that are usually short: "40 ms", "1.2 s", "6 min". */
export function latencyText(ms: number): string {
  return ms < 1000 ? `${Math.floor(ms)} ms` : ms < 10_000 ? `${Math.floor(ms / 100) / 10} s` : durationText(ms);
}
