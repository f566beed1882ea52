/** A shallow pattern has `*`, but no `/` or `**`, so it matches no key with a slash: `*password*` misses `db/password`. */

export function isShallow(pattern: string): boolean {
  return pattern.includes('*') && !pattern.includes('**') && !pattern.includes('/');
}

/** Returns patterns that match all that a pattern does. For a shallow one, they also match those names in any folder. */
export function nestedForms(pattern: string): readonly string[] {
  if (!isShallow(pattern)) return [pattern];
  const deep = pattern.replaceAll('*', '**');
  // Stars in front of `DB_*` would also match `MONGODB_HOST`.
  return pattern.startsWith('*') ? [deep] : [deep, `**/${pattern}`];
}

/** Returns a `restricted` pattern that matches a key. No pattern may begin with `!`, and none can escape a `*`. */
export function restrictionFor(key: string): string {
  const pattern = key.replace(/^!/, '*!');
  return isShallow(pattern) ? pattern.replaceAll('*', '**') : pattern;
}

/** Returns the shallow patterns that a list adds. Stored ones may stay. */
export function addedShallow(patterns: readonly string[], stored: readonly string[] = []): readonly string[] {
  return patterns.filter((pattern) => isShallow(pattern) && !stored.includes(pattern));
}

/** Says why a shallow pattern is refused, and what to write in its place. */
export function shallowReason(pattern: string): string {
  const [name, forms] = [pattern.replaceAll('*', '') || 'key', nestedForms(pattern).join(' and ')];
  return `${pattern} would not restrict nested keys, such as db/${name}: use ${forms}`;
}
