/** Calls the rows of the route table at a node that lags, and collects the wrong responses. */
import { routeTable } from '../../../server/features/route-table.ts';
import type { NodeProcess } from '../../cluster/node-process.ts';
import { until } from '../../../testing/harness/until.ts';
import { LATEST } from '../../encryption/fixture.ts';
import { bearer, type Credential, type RouteCall, type Row, Scene, type Stage, urlOf } from './scene.ts';

export const ROUTES = new Map(routeTable(true).map((route) => [route.id, route]));
/** `CONFMAN_ROUTES` names the rows to run. */
const ONLY = process.env['CONFMAN_ROUTES']?.split(',');
export const BRIEFLY = { 'x-confman-max-wait': '20ms' };

export interface Response {
  readonly status: number;
  /** The version, and the body. Of a stream, as much as it takes to show what the call expects. */
  readonly text: string;
}

export async function send(node: Pick<NodeProcess, 'url'>, id: string, call: RouteCall, headers: Credential): Promise<Response> {
  const { path, body, shows = '' } = call;
  const response = await fetch(urlOf(node, path), {
    method: ROUTES.get(id)?.method ?? id.split(' ')[1] ?? '',
    redirect: 'manual',
    headers: { origin: node.url, ...(body === undefined ? {} : { 'content-type': 'application/json' }), ...call.headers, ...headers },
    body: body === undefined ? null : JSON.stringify(body),
  });
  let text = `${response.headers.get('x-confman-version')} `;
  const isEndless = response.headers.get('content-type')?.includes('event-stream') === true;
  for await (const chunk of response.body ?? []) {
    text += Buffer.from(chunk as Uint8Array).toString();
    if (isEndless && text.includes(shows)) break;
  }
  return { status: response.status, text };
}

export const succeeds = ({ status, text }: Response, { shows = '', refusal }: RouteCall): boolean =>
  (status < 400 && text.includes(shows)) || (refusal !== undefined && text.includes(`"${refusal}"`));

/** A read may wait for its version, for the policies and for a quorum. The code names the wait that ran out. */
const BEHIND = /"code":"(?:version-not-reached|rules-not-reached|read-index-timeout)"/;

/** Whether the node says that it is behind. Consul's protocol has its own status and text for that. */
export const isBehind = ({ status, text }: Response, id: string): boolean =>
  id.startsWith('consul ')
    ? status === 500 && / No cluster leader$|, but \S+ was asked for/.test(text)
    : status === 503 && BEHIND.test(text);

export class Trial {
  /** What went wrong, one line each. */
  readonly findings: string[] = [];
  readonly stage: Stage;
  readonly node: NodeProcess;
  readonly admin: Credential;
  readonly #isRaft: boolean;
  #user: Credential = {};

  constructor(stage: Stage, node: NodeProcess, isRaft: boolean) {
    this.stage = stage;
    this.node = node;
    this.admin = bearer(stage.cluster.adminKey);
    this.#isRaft = isRaft;
  }

  async signUp(): Promise<void> {
    this.#user = (await new Scene(this.stage, 'near').signUp()).session;
  }

  /** Lets the node catch up, and stops it from applying more. */
  async hold(): Promise<void> {
    const { cluster } = this.stage;
    await cluster.lab(this.node, { holdApply: false });
    await until('it has caught up', async () => (await cluster.api(this.node, '/namespaces?limit=1', { headers: LATEST })).status === 200);
    await cluster.lab(this.node, { holdApply: true });
  }

  /** Runs each row for a namespace of `default`, and those that use it also for one of another group. */
  async each(
    rows: Readonly<Record<string, Row>>,
    run: (id: string, scene: Scene, row: Row) => Promise<RouteCall>,
    prefixes: readonly string[] = this.#isRaft ? ['near', 'far'] : ['near'],
  ): Promise<void> {
    for (const [id, row] of Object.entries(rows)) {
      if (ONLY?.includes(id) === false || (row.needs === 'raft' && !this.#isRaft)) continue;
      for (const prefix of prefixes) {
        const scene = new Scene(this.stage, prefix, this.#user);
        const call = await run(id, scene, row);
        for (const cleanup of scene.cleanups) await cleanup();
        if (!JSON.stringify(call).includes(prefix)) break;
      }
    }
  }

  async check(id: string, what: string, call: RouteCall, headers: Credential, isRight: (response: Response) => boolean): Promise<void> {
    const response = await send(this.node, id, call, headers);
    if (!isRight(response)) this.findings.push(`${id} ${what}: ${call.path}: ${response.status} ${response.text.slice(0, 400)}`);
  }

  /** A group that the node lacks is read within the caller's wait. If that is too brief for a quorum, a longer one has to succeed. */
  async forwardedRead(id: string, call: RouteCall, headers: Credential): Promise<void> {
    let isTooBrief = false;
    await this.check(id, 'forwarded', call, headers, (response) => {
      isTooBrief = response.text.includes('read of g needs a quorum') && !response.text.includes(`"node":"${this.node.id}"`);
      return isTooBrief || succeeds(response, call);
    });
    if (isTooBrief) await this.check(id, 'given time', call, { ...headers, 'x-confman-max-wait': '10s' }, (one) => succeeds(one, call));
  }

  async write(id: string, what: string, scene: Scene, row: Row, call: RouteCall, headers: Credential = {}): Promise<void> {
    const as = call.as ?? (row.needs === 'user' ? scene.user : this.admin);
    await this.check(id, what, call, { ...as, ...headers }, (response) => succeeds(response, call));
  }
}
