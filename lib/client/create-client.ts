/**
 * The TypeScript client. It covers the whole REST API with types, and sends the version token of earlier answers with every call. It runs
 * in browsers and in Node.js.
 */
import { Exchange } from './exchange.ts';
import { consoleEvents } from './console-events.ts';
import { Listing } from './listing.ts';
import { query } from './request.ts';
import { type NamespaceFilter, askingFor, isMeant, subtreeParameter } from './subtree.ts';
import { ChangeRequests } from './resources/change-requests.ts';
import { Cluster, Keys, Lab, SignIn } from './resources/cluster.ts';
import { Config } from './resources/config.ts';
import { Namespaces } from './resources/namespaces.ts';
import { Readers } from './resources/readers.ts';
import { Restarts } from './resources/restarts.ts';
import type { PermitOptions, Permits } from './permits.ts';
import { AccessRules, OwnKeys, People } from './resources/people.ts';
import { Inheritance } from './resources/inheritance.ts';
import { Policies } from './resources/policies.ts';
import { Shards } from './resources/shards.ts';
import type { Session } from './session.ts';
import type { AuditEvent, AuditList } from '../contract/schemas/audit.ts';
import type { Entry, SearchPage } from '../contract/schemas/entries.ts';
import type { AuditAction } from '../contract/model.ts';
import type { BackupDownload } from './backup.ts';
import type { ConsoleEvent, EventsOptions } from './console-events.ts';
import type { FollowItem, FollowOptions } from './follow.ts';
import type { PageOptions } from './listing.ts';
import type { Answer, ClientOptions, ReadOptions } from './types.ts';
import type { SubscribeOptions, View } from './view/view.ts';
import type { WatchItem, WatchOptions } from './watch.ts';
import { Users } from './resources/users.ts';
import { Webhooks } from './resources/webhooks.ts';

export interface SearchOptions extends ReadOptions, PageOptions {
  /** Only keys that start with this text. */
  readonly prefix?: string | undefined;
  /** Text to find, without regard to case. */
  readonly search?: string | undefined;
  readonly in?: readonly ('key' | 'value')[] | undefined;
  readonly values?: boolean | undefined;
}

export interface AuditOptions extends ReadOptions, PageOptions, NamespaceFilter {
  readonly key?: string | undefined;
  readonly actor?: string | undefined;
  readonly action?: AuditAction | undefined;
  /** Time of the first event, RFC 3339. */
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  /** Text to find in action, actor, namespace, key, message and request id, without regard to case. */
  readonly search?: string | undefined;
}

/**
 * Client of a cluster. The rarely used parts (backup, export, watching) are loaded at their first call, so that the console's first load
 * does not include them.
 */
export class ConfmanClient {
  readonly namespaces: Namespaces;
  readonly config: Config;
  readonly changeRequests: ChangeRequests;
  readonly policies: Policies;
  readonly inheritance: Inheritance;
  readonly cluster: Cluster;
  readonly shards: Shards;
  readonly keys: Keys;
  readonly accessRules: AccessRules;
  readonly people: People;
  readonly ownKeys: OwnKeys;
  readonly users: Users;
  readonly webhooks: Webhooks;
  readonly signIn: SignIn;
  readonly lab: Lab;
  readonly readers: Readers;
  readonly restarts: Restarts;
  readonly #exchange: Exchange;

  constructor(exchange: Exchange) {
    this.#exchange = exchange;
    this.namespaces = new Namespaces(exchange);
    this.config = new Config(exchange);
    this.changeRequests = new ChangeRequests(exchange);
    this.policies = new Policies(exchange);
    this.inheritance = new Inheritance(exchange);
    this.cluster = new Cluster(exchange);
    this.shards = new Shards(exchange);
    this.keys = new Keys(exchange);
    this.accessRules = new AccessRules(exchange);
    this.people = new People(exchange);
    this.users = new Users(exchange);
    this.webhooks = new Webhooks(exchange);
    this.ownKeys = new OwnKeys(exchange);
    this.signIn = new SignIn(exchange);
    this.lab = new Lab(exchange);
    this.readers = new Readers(exchange);
    this.restarts = new Restarts(exchange);
  }

  /** Versions that this client has seen or written so far. `session.export()` returns them for another process. */
  get session(): Session {
    return this.#exchange.session;
  }

  /**
   * Returns a client whose reads are also not older than `token`. Use it to act for somebody who has seen that version. Versions that it
   * sees later do not reach this client's session.
   */
  withToken(token: string): ConfmanClient {
    const session = this.session.fork();
    session.import(token);
    return new ConfmanClient(this.#exchange.withSession(session));
  }

  /** Searches the entries of all namespaces that the key may read. */
  search(options: SearchOptions = {}): Listing<Entry, SearchPage> {
    const { prefix, search, values, limit } = options;
    const where = options.in?.join(',');
    return new Listing(
      (cursor) =>
        this.#exchange.call({
          kind: 'read',
          method: 'GET',
          path: `/api/v1/configs${query({ prefix, search, in: where, values, limit, cursor })}`,
          options,
          expects: 'nextCursor',
        }),
      options.cursor,
    );
  }

  /** Lists the audit events, newest first. */
  audit(options: AuditOptions = {}): Listing<AuditEvent, AuditList> {
    const { limit } = options;
    return new Listing(async (cursor) => {
      const answer = await askingFor(options, async (subtree) =>
        this.#exchange.call<AuditList>({
          kind: 'read',
          method: 'GET',
          path: `/api/v1/audit${query({ ...auditFilter(options), subtree, limit, cursor })}`,
          options,
          expects: 'nextCursor',
        }),
      );
      const items = answer.data.items.filter(({ namespace }) => isMeant(options, namespace));
      return { ...answer, data: { ...answer.data, items } };
    }, options.cursor);
  }

  /** Downloads a backup of the whole cluster as one file. See `backup`. */
  async backup(options: ReadOptions = {}): Promise<BackupDownload> {
    const { backup } = await import('./backup.ts');
    return backup(this.#exchange, options);
  }

  /**
   * Yields the whole filtered audit as NDJSON, newest first, in pieces that can be written to a file.
   *
   * @throws ConfmanError if the export is refused, or breaks off before its end
   */
  async *exportAudit(options: Omit<AuditOptions, 'limit' | 'cursor'> = {}): AsyncGenerator<Uint8Array, void, undefined> {
    const { exportAudit } = await import('./export-audit.ts');
    yield* exportAudit(this.#exchange, `/api/v1/audit${query({ ...auditFilter(options), subtree: subtreeParameter(options) })}`, options);
  }

  /** Returns the OpenAPI 3.1 document of the node that answers. */
  async openapi(options: ReadOptions = {}): Promise<Answer<Readonly<Record<string, unknown>>>> {
    return this.#exchange.call({
      kind: 'read',
      method: 'GET',
      path: '/api/v1/openapi.json',
      options: { session: false, ...options },
      expects: 'openapi',
    });
  }

  /** Yields changes as they happen, even over broken connections and failing nodes. See `watch`. */
  async *watch(options: WatchOptions = {}): AsyncGenerator<WatchItem, void, undefined> {
    const { watch } = await import('./watch.ts');
    yield* watch(this.#exchange, options);
  }

  /** Yields the entries of a namespace, then every change to them. See `follow`. */
  async *follow(namespace: string, options: FollowOptions = {}): AsyncGenerator<FollowItem, void, undefined> {
    const { follow } = await import('./follow.ts');
    yield* follow(this.#exchange, namespace, options);
  }

  /** Returns a live view of a namespace, which is read without requests. See `View`. */
  async subscribe(namespace: string, options: SubscribeOptions = {}): Promise<View> {
    return (await import('./view/view.ts')).View.open(this.#exchange, namespace, options);
  }

  /** Returns the restart permit of a program that accepts the states of its views itself. See `Permits`. */
  async permits(options: PermitOptions = {}): Promise<Permits> {
    return new (await import('./permits.ts')).Permits(this.#exchange, options);
  }

  /** Yields the console's events: status, changes, audit and moves. See `consoleEvents`. */
  events(options: EventsOptions): AsyncGenerator<ConsoleEvent, void, undefined> {
    return consoleEvents(this.#exchange, options);
  }
}

function auditFilter({ namespace, key, actor, action, from, to, search }: AuditOptions): Record<string, string | undefined> {
  return { namespace, key, actor, action, from, to, search };
}

/** @throws ConfmanError `invalid-options` without an endpoint */
export function createClient(options: ClientOptions): ConfmanClient {
  return new ConfmanClient(new Exchange(options));
}
