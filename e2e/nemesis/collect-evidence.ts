/** Collects what the healed cluster reports: histories, the audit log, contents and processes. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { entryPath, namespacePath } from '../../lib/contract/api-paths.ts';
import type { RealCluster } from '../cluster/cluster.ts';
import { contentsAtOneIndex } from '../cluster/content.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import type { Evidence, FinalAudit, FinalRevision, Finding } from './checker.ts';
import { type Recorder, keyName } from './recorder.ts';
import { OWN, SHARED } from './workload.ts';

type Item = Readonly<Record<string, unknown>>;

/** Returns all pages of a list from a state that includes at least this version. */
async function allPages(cluster: RealCluster, node: NodeProcess, path: string, token: string): Promise<readonly Item[]> {
  const items: Item[] = [];
  let cursor: string | null = null;
  do {
    const query: string = `limit=1000${cursor === null ? '' : `&cursor=${encodeURIComponent(cursor)}`}`;
    const { status, json, text } = await cluster.api(node, `${path}?${query}`, {
      headers: { 'x-confman-min-version': token, 'x-confman-max-wait': '20s' },
    });
    if (status === 404) return [];
    if (status !== 200) throw new Error(`${node.id} answers ${path} with ${status}: ${text.slice(0, 300)}`);
    items.push(...(json['items'] as readonly Item[]));
    cursor = json['nextCursor'] as string | null;
  } while (cursor !== null);
  return items;
}

/**
 * @param nodes nodes that are ready. Lists are read from the first one. The contents of all nodes are compared, which proves that the
 *   others have the same data
 */
export async function collectEvidence(
  cluster: RealCluster,
  recorder: Recorder,
  nodes: readonly NodeProcess[],
  token: string,
): Promise<Evidence> {
  const [source] = nodes;
  if (source === undefined) throw new Error('no node is left to ask');
  const names = new Set(recorder.operations.map(({ key }) => key));
  const histories = new Map<string, readonly FinalRevision[]>();
  for (const name of names) {
    const [namespace = '', key = ''] = name.split(' ');
    const items = await allPages(cluster, source, `${entryPath(namespace, key)}/history`, token);
    histories.set(
      name,
      items.toReversed().map(({ revision, version, value }) => ({ revision, version, value }) as FinalRevision),
    );
  }
  const audit: FinalAudit[] = [];
  for (const namespace of [OWN, SHARED]) {
    const items = await allPages(cluster, source, `${namespacePath(namespace)}/audit`, token);
    for (const { action, key, version, newRevision } of items)
      if (String(action).startsWith('config.'))
        audit.push({ action, key: keyName(namespace, String(key)), version, newRevision } as FinalAudit);
  }
  const contents = await contentsAtOneIndex(nodes);
  return {
    operations: recorder.operations,
    refused: recorder.refused,
    batches: recorder.batches,
    watched: recorder.watched,
    histories,
    audit,
    contents: contents.map((content, at) => ({ node: nodes[at]?.id ?? '', ...content })),
  };
}

/**
 * Returns messages of processes that failed a request, or that ended themselves or were quarantined without a reason. Reasons are a write
 * error that `disk-fails` has caused, and a lost disk or a removal (`struck`).
 */
export function* unexpectedExits(cluster: RealCluster, struck: ReadonlySet<NodeProcess>): Iterable<Finding> {
  for (const node of cluster.nodes) {
    if (!existsSync(node.spec.logFile)) continue;
    for (const line of readFileSync(node.spec.logFile, 'utf8').split('\n')) {
      const isExpected =
        /EFBIG|file too large|disk I\/O error/i.test(line) || (struck.has(node) && line.includes('was removed from the cluster'));
      if (line.startsWith('confman node:') && !isExpected)
        yield { rule: 'processes', text: `${node.id} ended itself: ${line.slice(0, 300)}` };
      // A response with the status 500 does not say why.
      if (line.includes('"msg":"a request failed"')) yield { rule: 'answers', text: `${node.id} logged: ${line.slice(0, 1_000)}` };
      if (line.includes('"msg":"replica-quarantined"') && !struck.has(node))
        yield { rule: 'processes', text: `${node.id} went out of service: ${line.slice(0, 300)}` };
    }
  }
}

/** Returns processes that were started with this folder and are still running. */
export function* leftovers(folder: string): Iterable<Finding> {
  for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    try {
      const command = readFileSync(`/proc/${pid}/cmdline`, 'utf8');
      if (command.includes(folder))
        yield { rule: 'processes', text: `process ${pid} is left: ${command.replaceAll('\0', ' ').slice(0, 200)}` };
    } catch {
      // The process has just ended.
    }
  }
}
