/** Finds numbers that have more digits than the validator's doubles hold. */

/** A number of a document that is validated as another one. */
export interface Inexact {
  readonly offset: number;
  readonly rounded: number;
  readonly isInteger: boolean;
}

/** Returns the significant digits of a number and their power of ten; null for other notations. */
function decimalOf(source: string): { readonly digits: string; readonly power: number } | null {
  const text = /^0(?:x[\da-f]{1,256}|o[0-7]{1,256})$/i.test(source) ? BigInt(source).toString() : source;
  const match = /^[-+]?(\d*)(?:\.(\d*))?(?:e([-+]?\d+))?$/i.exec(text);
  if (match === null) return null;
  const [, whole = '', fraction = '', exponent = '0'] = match;
  const all = whole + fraction;
  let end = all.length;
  while (all[end - 1] === '0') end -= 1;
  return { digits: all.slice(0, end).replace(/^0+/, ''), power: end === 0 ? 0 : Number(exponent) + whole.length - end };
}

/** A number such as `0.1` counts as exact, because it is the shortest way to write its double. */
export function inexactAt(offset: number, source: string, rounded: number): Inexact | null {
  const [written, read] = [decimalOf(source), decimalOf(String(rounded))];
  if (written === null || (written.digits === read?.digits && written.power === read.power)) return null;
  return { offset, rounded, isInteger: written.power >= 0 };
}

/** Returns a double just above (1) or below (-1) all numbers that are rounded to this one. */
export function beside(rounded: number, direction: 1 | -1): number {
  return rounded + direction * Math.max(Math.abs(rounded) * Number.EPSILON, Number.MIN_VALUE);
}
