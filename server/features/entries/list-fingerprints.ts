/** The fingerprints of the current secrets of a namespace and of its sources. With them, every display masks the same values. */
import type { FingerprintList } from '../../../lib/contract/schemas/entries.ts';
import { fingerprintsOf, masksAmong, secretsOf } from '../../../lib/contract/secrets.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { requireNamespace } from '../../services/guards.ts';
import { mergeReadFacts } from '../../services/lists/fan-out.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import { readWithLinks, throughLink } from '../../services/rules/links.ts';
import { secretMarks } from '../../services/rules/past-secrets.ts';

/** Only the start of a secret counts, because lists cut values short. */
const START_CHARS = 64;

export async function listFingerprints(services: Services, caller: Call, consumer: string): Promise<ReadResult<FingerprintList>> {
  requireNamespace(caller.principal, 'read', consumer);
  const { reads, rules } = services;
  const call = withRestricted(caller, 'omit');
  const readLayer = async (namespace: string): Promise<ReadResult<readonly string[]>> => {
    const namespaces = [...new Set([namespace, consumer])];
    const marks = namespaces.flatMap((one) => secretMarks(rules, one).map((mark) => ({ ...mark, namespace: one })));
    const layerCall = namespace === consumer ? call : throughLink(services, call, consumer, namespace);
    const read = await reads.scan(namespace, { type: 'secretCandidates', namespace, marks }, layerCall);
    const policies = namespaces.map((one) => masksAmong(rules.inForce(one), read.data));
    return { ...read, data: read.data.flatMap((entry) => policies.flatMap((policy) => secretsOf(policy, entry))) };
  };
  return readWithLinks(services, call, consumer, async (sources) => {
    const layers = await Promise.all([consumer, ...sources].map(readLayer));
    const secrets = layers.flatMap(({ data }) => data.map((secret) => secret.trim().slice(0, START_CHARS)));
    return { ...mergeReadFacts(layers), data: { items: fingerprintsOf(secrets) } };
  });
}
