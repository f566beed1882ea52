/** What a node still serves once its data is no longer that of its cluster: enough to diagnose it, and to rescue its writes. */
import type { Abandonment, Engine } from '../engine/types.ts';
import { ServiceError } from './errors.ts';

/** Ids of the routes that such a node serves. */
export const SERVED_WHEN_ABANDONED: ReadonlySet<string | undefined> = new Set([
  'health',
  'readiness',
  'readability',
  'metrics',
  'clusterStatus',
  'backup',
  'confirmBackup',
]);

const CAUSES: Readonly<Record<Abandonment, string>> = {
  'accidental-cluster': 'it has formed a cluster alone, although it is a member of another one',
  'log-replaced': 'its log has ended',
};

/** Says why a node has stopped serving, in words that anybody may read; null if it has not. */
export function abandonedText({ nodeId, abandoned }: Pick<Engine, 'nodeId' | 'abandoned'>): string | null {
  if (!abandoned.aborted) return null;
  const cause = abandoned.reason as Abandonment;
  return `${nodeId} has stopped serving, because ${CAUSES[cause]} (${cause})`;
}

/** The refusal that sends a client to another node; null if this one serves. */
export function abandonedError(engine: Pick<Engine, 'nodeId' | 'abandoned'>): ServiceError | null {
  const text = abandonedText(engine);
  return text === null ? null : new ServiceError('node-not-ready', `${text}: ask another node`, { retryAfterMs: 1000 });
}
