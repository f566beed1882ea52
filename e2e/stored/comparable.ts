/** Leaves out of a comparison what may differ although the stored data is the same. */

type Json = Readonly<Record<string, unknown>>;

/** The test itself uses the API keys. A status with a space is a sentence, which each release words in its own way. */
function isVolatile(field: string, value: unknown): boolean {
  return field === 'lastUsedAt' || (field === 'status' && typeof value === 'string' && value.includes(' '));
}

/** @returns the current response, and the fields that it has to have */
export function comparable(path: string, now: Json, frozen: unknown, isRestored: boolean): readonly [object, object] {
  const then = JSON.parse(JSON.stringify(frozen, (field, value: unknown) => (isVolatile(field, value) ? undefined : value))) as Json;
  // Releases up to 0.10.0 have stored holds, which have no effect.
  if (path.startsWith('/restarts')) return [now, { holds: [] }];
  // A stop covers its key, whatever the operation was.
  if (path.startsWith('/stops')) for (const stop of then['items'] as readonly Record<string, unknown>[]) delete stop['op'];
  // Newer events come first.
  if (path.startsWith('/audit')) {
    const events = then['items'] as readonly Record<string, unknown>[];
    // The kind is not stored, and releases up to 0.9.0 took a node's maintenance for an API key.
    for (const event of events) if (event['actorId'] === 'system') delete event['actorKind'];
    return [(now['items'] as readonly unknown[]).slice(-events.length), events];
  }
  // A restore rolls back every rollout.
  if (isRestored && path.includes('rolled/change-requests')) return [now, { namespace: then['namespace'], number: then['number'] }];
  return [now, then];
}
