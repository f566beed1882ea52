/**
 * The TypeScript client. It covers the whole REST API with types, and sends the version token of earlier responses with every call. It runs
 * in browsers and in Node.js.
 */
import { cachedRead } from './cached-read.ts';
import type { UndoPlan, UndoTarget } from '../contract/schemas/undo.ts';
import { CoreClient, exchangeOf } from './core-client.ts';
import { Exchange } from './transport/exchange.ts';
import { namespacePath } from '../contract/api-paths.ts';
import type { Timeline, TimelineChange } from '../contract/schemas/timeline.ts';
import type { TimelineExtra } from '../contract/timeline.ts';
import { Listing, type PageOptions } from './listing.ts';
import { query } from './transport/request.ts';
import { type NamespaceFilter, subtreeParameter } from './subtree.ts';
import { Cluster, Keys, Lab } from './resources/cluster.ts';
import type { PermitOptions, Permits } from './instance/permits.ts';
import { AccessRules, OwnKeys, People } from './resources/people.ts';
import type { BackupDownload, BackupOptions } from './backup.ts';
import type { FollowItem, FollowOptions } from './follow.ts';
import type { Answer, ClientOptions, ReadOptions } from './types.ts';
import type { SubscribeOptions, View } from './view/view.ts';
import type { WatchItem, WatchOptions } from './watch.ts';
import { Shards } from './resources/shards.ts';
import { SignIn } from './resources/sign-in.ts';
import { Users } from './resources/users.ts';
import { Webhooks } from './resources/webhooks.ts';
import type { AuditEvent, AuditList } from '../contract/schemas/audit.ts';
import type { Entry, SearchPage } from '../contract/schemas/entries.ts';
import type { AuditAction } from '../contract/model.ts';

interface TimelineOptions extends ReadOptions, PageOptions {
  readonly subtree?: boolean | undefined;
  /** Further kinds of rows, and values. */
  readonly include?: readonly TimelineExtra[] | undefined;
}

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
  /** Every actor with this name, username, e-mail address or id. */
  readonly actor?: string | undefined;
  /** Only the account with this id. */
  readonly actorId?: string | undefined;
  readonly action?: AuditAction | undefined;
  /** Id of a change. */
  readonly change?: string | undefined;
  /** Time of the first event, RFC 3339. */
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  /** Text to find in action, actor, namespace, key, message and request id, without regard to case. */
  readonly search?: string | undefined;
  /** Adds short values to the latest writes of a page. */
  readonly previews?: true | undefined;
}

function auditFilter(options: AuditOptions): Record<string, string | undefined> {
  const { namespace, key, actor, actorId, action, change, from, to, search } = options;
  return { namespace, key, actor, actorId, action, change, from, to, search };
}

/**
 * Client of a cluster. The rarely used parts (backup, export, watching) are loaded at their first call, so that a browser's first load
 * does not include them.
 */
export class ConfmanClient extends CoreClient {
  readonly cluster: Cluster;
  readonly shards: Shards;
  readonly keys: Keys;
  readonly accessRules: AccessRules;
  readonly people: People;
  readonly ownKeys: OwnKeys;
  readonly signIn: SignIn;
  readonly users: Users;
  readonly webhooks: Webhooks;
  readonly lab: Lab;
  readonly #exchange: Exchange;

  constructor(exchange: Exchange) {
    super(exchange);
    this.#exchange = exchange;
    this.cluster = new Cluster(exchange);
    this.shards = new Shards(exchange);
    this.keys = new Keys(exchange);
    this.accessRules = new AccessRules(exchange);
    this.people = new People(exchange);
    this.signIn = new SignIn(exchange);
    this.users = new Users(exchange);
    this.webhooks = new Webhooks(exchange);
    this.ownKeys = new OwnKeys(exchange);
    this.lab = new Lab(exchange);
  }

  /**
   * Returns a client whose reads are also not older than `token`. Use it to act for somebody who has seen that version. Versions that it
   * sees later do not reach this client's session.
   *
   * @throws ConfmanError `invalid-options` if `token` is no version token
   */
  withToken(token: string): ConfmanClient {
    const session = this.session.fork();
    session.import(token);
    return new ConfmanClient(this.#exchange.withSession(session));
  }

  override withChange(key?: string): ConfmanClient {
    return new ConfmanClient(this.#exchange.withChange(key));
  }

  /** Searches the entries of all namespaces that the key may read. */
  search(options: SearchOptions = {}): Listing<Entry, SearchPage> {
    const { prefix, search, values, limit } = options;
    const where = options.in?.join(',');
    return this.listing((cursor) => `/api/v1/configs${query({ prefix, search, in: where, values, limit, cursor })}`, { options });
  }

  /** Lists the audit events, newest first. */
  audit(options: AuditOptions = {}): Listing<AuditEvent, AuditList> {
    const { limit, previews } = options;
    const subtree = subtreeParameter(options);
    return new Listing(
      async (cursor) =>
        this.read<AuditList>(`/api/v1/audit${query({ ...auditFilter(options), subtree, previews, limit, cursor })}`, {
          options,
          expects: 'nextCursor',
        }),
      options.cursor,
    );
  }

  /** Lists the own and inherited changes of a namespace, and of those below it unless `subtree` is false, newest first. */
  timeline(namespace: string, options: TimelineOptions = {}): Listing<TimelineChange, Timeline> {
    const { subtree, limit } = options;
    const include = options.include?.join();
    return new Listing(
      async (cursor) =>
        this.read<Timeline>(`${namespacePath(namespace)}/timeline${query({ subtree, include, limit, cursor })}`, {
          options,
          expects: 'nextCursor',
        }),
      options.cursor,
    );
  }

  /** Returns the edits that revert a change, or restore an earlier state of a namespace. It writes nothing, and reads linearizably. */
  async planUndo(target: UndoTarget, options: ReadOptions = {}): Promise<Answer<UndoPlan>> {
    return this.read('/api/v1/undo-plan', { method: 'POST', body: target, options, expects: 'edits' });
  }

  /** Downloads a backup of the whole cluster as one file. See `backup`. */
  async backup(options: BackupOptions = {}): Promise<BackupDownload> {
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

  /** Returns the OpenAPI 3.1 document of the node that responds. */
  async openapi(options: ReadOptions = {}): Promise<Answer<Readonly<Record<string, unknown>>>> {
    return this.read('/api/v1/openapi.json', { options: { session: false, ...options }, expects: 'openapi' });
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
    return new (await import('./instance/permits.ts')).Permits(this.#exchange, options);
  }
}

/** @throws ConfmanError `invalid-options` without an endpoint */
export function createClient(options: ClientOptions): ConfmanClient {
  return new ConfmanClient(new Exchange({ ...options, cachedRead }));
}

/** Returns a client for the whole API that shares the session and the endpoints of `core`. */
export function fullClient(core: CoreClient): ConfmanClient {
  return new ConfmanClient(exchangeOf(core));
}
