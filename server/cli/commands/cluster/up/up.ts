import { statSync } from 'node:fs';
import { join, resolve as resolvePath } from 'node:path';
import { type ConfmanClient, createClient } from '../../../../../lib/client/create-client.ts';
import { httpFetch } from '../../../../../lib/client/node/http-fetch.ts';
import { allSettingNames } from '../../../../libraries/config/setting-names.ts';
import { resolveSettings, variableName } from '../../../../libraries/config/sources.ts';
import { nodeTable } from '../../../../libraries/config/node-table.ts';
import { formatHostPort } from '../../../../libraries/config/units.ts';
import { upTable } from '../../../../libraries/config/up-table.ts';
import { COMMAND } from '../../../../libraries/config/command-name.ts';
import { CommandError, EXIT } from '../../../exit.ts';
import { ensureLog } from '../external-log.ts';
import { Child, describeExit } from './child.ts';
import { type ClusterSecrets, deleteSecrets, ensureSecrets, resolveShape, saveShape } from './cluster-file.ts';
import { connectDemoInstances, loadDemo, loadDemoReview } from './demo.ts';
import { firstCommand } from './first-command.ts';
import { type LocalNode, checkPortsAreFree, layOutNodes, portStep } from './ports.ts';
import { type UnreadyNode, waitUntilReady } from './readiness.ts';
import type { Values } from '../../../../libraries/config/setting.ts';
import type { Io } from '../../../io.ts';
import type { Run } from '../../../declaration.ts';
import { ensureEncrypted, ensureKeyFile } from './encryption.ts';
import { isConfmanError } from '../../../../../lib/client/errors.ts';
import type { SignInLink } from '../../../../../lib/contract/schemas/users.ts';

const TIMEOUT_MS = 10_000;

/** Asks a node for a single-use sign-in link. Null if that fails: the admin key works without it. */
async function signInLink(nodeUrl: string, adminKey: string): Promise<string | null> {
  const http = httpFetch();
  try {
    const headers = { authorization: `Bearer ${adminKey}` };
    const response = await http.fetch(`${nodeUrl}/api/v1/session/links`, {
      method: 'POST',
      headers,
      signal: AbortSignal.timeout(TIMEOUT_MS),
      redirect: 'manual',
      credentials: 'same-origin',
      cache: 'no-store',
    });
    return (JSON.parse(await response.text()) as Partial<SignInLink>).url ?? null;
  } catch {
    return null;
  } finally {
    await http.close();
  }
}

const readyMsMax = 120_000;
/**
 * How long the other nodes are waited for when one is ready. A node with a lost or damaged disk is not ready before somebody repairs it.
 */
const othersMsMax = 20_000;
const stopMsMax = 20_000;

/** Settings of the command, and a setting of the nodes that must differ between them. */
const table = { ...upTable, 'health-listen': nodeTable['health-listen'] } as const;

interface UpValues extends Values<typeof table> {
  /** File of `log-password`; null if there is none that the nodes can read themselves. */
  readonly logPasswordFile: string | null;
}

/** Runs a local cluster until interrupted. */
export async function up(run: Run): Promise<number> {
  const { io } = run;
  const values = await resolveUpSettings(run);
  const directory = resolvePath(io.cwd, values.data);
  const shape = resolveShape(directory, values);
  const nodes = layOutNodes(shape.nodes, shape.port, (id) => join(directory, id));
  await checkPortsAreFree(nodes, !shape.exists);
  const keyFile = values['encryption-key-file'] === null ? shape.keyFile : resolvePath(io.cwd, values['encryption-key-file']);
  const keyId = keyFile === undefined ? null : await ensureKeyFile(io, keyFile, directory, shape.keyFile !== undefined);
  const secrets = ensureSecrets(directory, { adminKey: values['admin-key'], clusterSecret: values['cluster-secret'] });
  if (secrets.adminKeyIgnored)
    await io.stderr.write(
      `confman: this cluster was formed with the key in ${join(directory, 'admin-key')}; the one given now is not used\n`,
    );
  if (shape.log.length > 0 && !shape.exists) {
    const logStatus = await ensureLog(io, shape.log, values['log-password']);
    if (logStatus === 'exists' && secrets.adminKeyGenerated) {
      deleteSecrets(directory);
      throw new CommandError(
        `this log already exists, and its cluster accepts no new key: give the key and the secret that it has (${variableName('admin-key')}, ${variableName('cluster-secret')}), or create another log with a name of its own (${variableName('cluster-name')})`,
      );
    }
  }
  // Another key file is remembered only once the nodes have accepted it.
  saveShape(directory, { ...shape, keyFile: shape.keyFile ?? keyFile }, nodes);

  const file = run.flags['config'];
  const env = file === undefined ? io.env : { ...io.env, [variableName('config')]: file };
  const resolved = { ...values, log: shape.log, 'encryption-key-file': keyFile ?? null, isNew: !shape.exists };
  const children = nodes.map((node) => startNode(node, nodes, resolved, secrets, { ...io, env }));
  const ending = new AbortController();
  const http = httpFetch();
  try {
    // Scripts rely on all nodes.
    const times = { firstMsMax: readyMsMax, othersMsMax: values.json ? null : othersMsMax };
    const unready = await waitUntilReady(children, times, io.interrupted);
    const access = { endpoints: nodes.map(({ url }) => url), key: secrets.adminKey, source: 'cli', fetch: http.fetch } as const;
    const client = createClient(access);
    if (keyId !== null) {
      saveShape(directory, { ...shape, keyFile }, nodes);
      await ensureEncrypted(io, client, keyId).catch((error: unknown) => {
        if (!(isConfmanError(error) && error.status === 409)) throw error;
        // Removing the cause needs a running cluster.
        saveShape(directory, { ...shape, keyFile: undefined }, nodes);
        throw new CommandError(
          `encryption was not enabled: ${error.message}. Run ${COMMAND} up without --encryption-key-file until that is resolved`,
        );
      });
    }
    if (values.demo) {
      await fillWithDemo(client, io);
      const clientOf = (name: string): ConfmanClient =>
        createClient({ ...access, headers: { 'x-confman-client': name }, onNotice: () => undefined });
      await connectDemoInstances(clientOf, ending.signal).catch(async (error: unknown) =>
        io.stderr.write(`confman: the demo's instances are not running: ${error instanceof Error ? error.message : String(error)}\n`),
      );
    }
    await io.stdout.write(
      values.json ? readyLine(children, secrets) : await welcomeText(children, unready, secrets, directory, values.web, io),
    );
    for (const { reason } of unready) await io.stderr.write(`confman: ${reason}\n`);
    return await superviseUntilInterrupted(children, io);
  } catch (error) {
    if (error instanceof CommandError && io.interrupted.aborted) return EXIT.ok;
    throw error;
  } finally {
    ending.abort();
    await http.close();
    await stopAll(children, io);
  }
}

async function fillWithDemo(client: ConfmanClient, io: Io): Promise<void> {
  if (!(await loadDemo(client))) return io.stderr.write('confman: the demo was not loaded, because this cluster already has data\n');
  const invitations = await loadDemoReview(client);
  await io.stderr.write('confman: loaded the demo into shop/\n');
  for (const { username, url } of invitations)
    if (url !== null) await io.stderr.write(`confman: to sign in as ${username}, set a password at ${url}\n`);
}

async function resolveUpSettings(run: Run): Promise<UpValues> {
  const flags: Record<string, string> = run.flags['config'] === undefined ? {} : { config: run.flags['config'] };
  for (const name of Object.keys(upTable)) {
    const option = name.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase());
    const value = run.options[option];
    if (value !== undefined && run.explicit(option)) flags[name] = String(value);
  }
  const { parseSettingsYaml } = await import('../../../../libraries/config/settings-yaml.ts');
  const { values, files } = resolveSettings(table, { flags, env: run.io.env, parseYaml: parseSettingsYaml, otherNames: allSettingNames });
  const file = files['log-password'];
  return { ...values, logPasswordFile: file !== undefined && isSharedFile(file) ? resolvePath(file) : null };
}

/** Whether other processes find the same content at a path, unlike with a pipe or a descriptor of this process. */
function isSharedFile(path: string): boolean {
  return !/^\/(?:dev\/stdin|dev\/fd\/|proc\/)/.test(path) && statSync(path, { throwIfNoEntry: false })?.isFile() === true;
}

function startNode(
  node: LocalNode,
  allNodes: readonly LocalNode[],
  values: UpValues & { readonly isNew: boolean },
  secrets: ClusterSecrets,
  io: Io,
): Child {
  const { 'health-listen': health, 'log-password': password, logPasswordFile } = values;
  const args = [
    '--id',
    node.id,
    '--data',
    node.data,
    '--listen',
    `127.0.0.1:${node.port}`,
    '--peer-listen',
    node.peer,
    '--advertise-url',
    node.url,
    '--advertise-peer',
    node.peer,
    ...(values.log.length > 0
      ? ['--log', values.log.join(',')]
      : ['--initial-cluster', allNodes.map(({ id, peer }) => `${id}=${peer}`).join(',')]),
    ...(values['encryption-key-file'] === null ? [] : ['--encryption-key-file', values['encryption-key-file']]),
    ...(health === null ? [] : ['--health-listen', formatHostPort({ ...health, port: health.port + allNodes.indexOf(node) * portStep })]),
    ...(logPasswordFile === null ? [] : ['--log-password-file', logPasswordFile]),
    // A new cluster has no members to listen for.
    ...(values.isNew ? ['--form-alone-after', '0s'] : []),
    '--stop-with-stdin',
    `--lab=${values.lab}`,
    `--web=${values.web}`,
  ];
  return Child.start({
    node,
    program: join(io.programs, 'node.mjs'),
    args,
    env: {
      ...childEnvironment(io.env, secrets),
      ...(password === null || logPasswordFile !== null ? {} : { [variableName('log-password')]: password }),
    },
    cwd: io.cwd,
    onLine: values.verbose ? (line) => void io.stderr.write(`[${node.id}] ${line}\n`) : undefined,
  });
}

/**
 * Returns the environment of the nodes. They get all settings for nodes, those of the settings file too, except those that would conflict
 * with this cluster.
 */
function childEnvironment(env: Io['env'], secrets: ClusterSecrets): Record<string, string | undefined> {
  const inherited = { ...env };
  for (const name of ['join', 'admin-key-file', 'cluster-secret-file', 'log-password-file']) delete inherited[variableName(name)];
  return { ...inherited, [variableName('admin-key')]: secrets.adminKey, [variableName('cluster-secret')]: secrets.clusterSecret };
}

function readyLine(children: readonly Child[], { adminKey }: ClusterSecrets): string {
  const nodes = children.map(({ node, pid }) => ({ id: node.id, url: node.url, peer: node.peer, pid, data: node.data }));
  return `${JSON.stringify({ ready: true, adminKey, nodes })}\n`;
}

async function welcomeText(
  children: readonly Child[],
  unready: readonly UnreadyNode[],
  { adminKey }: ClusterSecrets,
  directory: string,
  web: boolean,
  io: Io,
): Promise<string> {
  const ready = children.filter(({ node }) => unready.every(({ id }) => id !== node.id));
  const firstUrl = ready[0]?.node.url ?? '';
  const count = unready.length === 0 ? String(children.length) : `${ready.length} of ${children.length}`;
  const lines = [`Confman is ready: ${count} ${children.length === 1 ? 'node' : 'nodes'}, data in ${directory}`, ''];
  for (const { node, pid } of children) lines.push(`  ${node.id}  ${node.url}  peers ${node.peer}  pid ${pid}`);
  const link = web ? await signInLink(firstUrl, adminKey) : null;
  if (link !== null) lines.push('', 'Open the console (this link signs you in once, within 15 minutes):', '', `  ${link}`);
  lines.push(
    '',
    web ? `Admin API key, for the API and for signing in at ${firstUrl}:` : "Its API takes this key, an administrator's:",
    '',
    `  ${adminKey}`,
    '',
  );
  lines.push(`Try it: ${firstCommand(io, directory, firstUrl, adminKey)}`, 'Ctrl-C stops the cluster; its data stays.', '');
  return lines.join('\n');
}

/** Waits until interrupted. A node that dies is reported but not restarted, so that the cause is noticed and can be examined. */
async function superviseUntilInterrupted(children: readonly Child[], io: Io): Promise<number> {
  const interrupted = new Promise<'interrupted'>((resolve) => {
    if (io.interrupted.aborted) resolve('interrupted');
    io.interrupted.addEventListener('abort', () => {
      resolve('interrupted');
    });
  });
  const alive = new Set(children);
  while (alive.size > 0) {
    const event = await Promise.race([interrupted, ...[...alive].map(async (child) => child.exited.then(() => child))]);
    if (event === 'interrupted') return EXIT.ok;
    alive.delete(event);
    const exit = event.exit === null ? 'ended' : describeExit(event.exit);
    await io.stderr.write(
      `confman: ${event.node.id} ${exit}; ${alive.size} of ${children.length} nodes are running. It is not restarted automatically: see ${event.logFile}, then stop this and run ${COMMAND} up again\n`,
    );
  }
  throw new CommandError('no node is running any more');
}

async function stopAll(children: readonly Child[], io: Io): Promise<void> {
  await Promise.all(
    children.map(async (child) => {
      if (await child.stop(stopMsMax))
        await io.stderr.write(`confman: ${child.node.id} did not stop within ${stopMsMax / 1000} s and was killed\n`);
    }),
  );
}
