import { type ClassValue, clsx } from 'clsx';

/**
 * Joins class names. Default styles of components are in the CSS layer `components`, and every utility overrides them. Therefore the given
 * classes never contradict each other, and do not have to be merged at run time.
 */
export function cx(...classes: readonly ClassValue[]): string {
  return clsx(classes);
}
