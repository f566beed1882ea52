const numberFormat = new Intl.NumberFormat('en');

/** `12,345`. */
export function formatNumber(n: number): string {
  return numberFormat.format(n);
}

/** `1 entry`, `2 entries`. */
export function pluralize(n: number, one: string, many: string): string {
  return `${formatNumber(n)} ${n === 1 ? one : many}`;
}
