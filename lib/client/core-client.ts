import type { Exchange } from './exchange.ts';
import { type ConsoleEvent, type EventsOptions, consoleEvents } from './console-events.ts';
import { Listing, type PageOptions } from './listing.ts';
import { query } from './request.ts';
import { Resource } from './resources/resource.ts';
import { type NamespaceFilter, withSubtreeFallback, matchesFilter } from './subtree.ts';
import { ChangeRequests } from './resources/change-requests.ts';
import { SignIn } from './resources/sign-in.ts';
import { Config } from './resources/config.ts';
import { Namespaces } from './resources/namespaces.ts';
import { Readers } from './resources/readers.ts';
import { Restarts } from './resources/restarts.ts';
import { Inheritance } from './resources/inheritance.ts';
import { Policies } from './resources/policies.ts';
import type { Session } from './session.ts';
import type { AuditEvent, AuditList } from '../contract/schemas/audit.ts';
import type { Entry, SearchPage } from '../contract/schemas/entries.ts';
import type { AuditAction } from '../contract/model.ts';
import type { ReadOptions } from './types.ts';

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

export function auditFilter({ namespace, key, actor, action, from, to, search }: AuditOptions): Record<string, string | undefined> {
  return { namespace, key, actor, action, from, to, search };
}

const exchanges = new WeakMap<CoreClient, Exchange>();

/** Not a method, so that it is no part of the package's API. */
export function exchangeOf(client: CoreClient): Exchange {
  return exchanges.get(client) as Exchange;
}

/** The part of `ConfmanClient` that every page of the console loads. */
export class CoreClient extends Resource {
  readonly namespaces: Namespaces;
  readonly config: Config;
  readonly changeRequests: ChangeRequests;
  readonly policies: Policies;
  readonly inheritance: Inheritance;
  readonly signIn: SignIn;
  readonly readers: Readers;
  readonly restarts: Restarts;
  readonly #exchange: Exchange;

  constructor(exchange: Exchange) {
    super(exchange);
    exchanges.set(this, exchange);
    this.#exchange = exchange;
    this.namespaces = new Namespaces(exchange);
    this.config = new Config(exchange);
    this.changeRequests = new ChangeRequests(exchange);
    this.policies = new Policies(exchange);
    this.inheritance = new Inheritance(exchange);
    this.signIn = new SignIn(exchange);
    this.readers = new Readers(exchange);
    this.restarts = new Restarts(exchange);
  }

  /** Versions that this client has seen or written so far. `session.export()` returns them for another process. */
  get session(): Session {
    return this.#exchange.session;
  }

  /** Searches the entries of all namespaces that the key may read. */
  search(options: SearchOptions = {}): Listing<Entry, SearchPage> {
    const { prefix, search, values, limit } = options;
    const where = options.in?.join(',');
    return this.listing((cursor) => `/api/v1/configs${query({ prefix, search, in: where, values, limit, cursor })}`, { options });
  }

  /** Lists the audit events, newest first. */
  audit(options: AuditOptions = {}): Listing<AuditEvent, AuditList> {
    const { limit } = options;
    return new Listing(async (cursor) => {
      const response = await withSubtreeFallback(options, async (subtree) =>
        this.read<AuditList>(`/api/v1/audit${query({ ...auditFilter(options), subtree, limit, cursor })}`, {
          options,
          expects: 'nextCursor',
        }),
      );
      const items = response.data.items.filter(({ namespace }) => matchesFilter(options, namespace));
      return { ...response, data: { ...response.data, items } };
    }, options.cursor);
  }

  /** Yields the console's events: status, changes, audit and moves. See `consoleEvents`. */
  events(options: EventsOptions): AsyncGenerator<ConsoleEvent, void, undefined> {
    return consoleEvents(this.#exchange, options);
  }
}
