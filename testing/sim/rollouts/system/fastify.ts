/** Stands in for Fastify, which needs sockets and the real event loop: it finds the route of a request, and calls its hooks and handler. */
import { type Handler, type Headers, type Request, collect } from './http.ts';

type RouteHandler = (request: object, reply: object) => void;
type Hook = (...args: unknown[]) => void;

interface Route {
  readonly method: string | readonly string[];
  readonly url: string;
  readonly config?: object;
  readonly handler: RouteHandler;
}

interface Options {
  readonly genReqId: (request: Request) => string;
  readonly rewriteUrl: (request: Request) => string;
  readonly routerOptions: { readonly querystringParser: (search: string) => unknown };
}

interface Branch {
  readonly children: Map<string, Branch>;
  readonly routes: Route[];
}

export class App {
  readonly #options: Options;
  readonly #root: Branch = { children: new Map(), routes: [] };
  readonly #hooks = new Map<string, readonly Hook[]>();
  #notFound: Route = { method: [], url: '', handler: () => undefined };

  readonly decorateRequest = ignore;
  readonly removeAllContentTypeParsers = ignore;
  readonly addContentTypeParser = ignore;
  readonly setErrorHandler = ignore;
  readonly get = ignore;

  constructor(options: Options) {
    this.#options = options;
  }

  register(plugin: Hook): void {
    plugin(this, {}, ignore);
  }

  decorate(name: string, value: unknown): void {
    Object.assign(this, { [name]: value });
  }

  addHook(name: string, hook: Hook): void {
    this.#hooks.set(name, [...(this.#hooks.get(name) ?? []), hook]);
  }

  /** Each hook passes on to the next, unless it responds itself. */
  #runHooks(name: string, args: readonly unknown[], done: () => void, at = 0): void {
    const hook = this.#hooks.get(name)?.[at];
    if (hook === undefined) done();
    else hook(...args, () => this.#runHooks(name, args, done, at + 1));
  }

  setNotFoundHandler(handler: RouteHandler): void {
    this.#notFound = { ...this.#notFound, handler };
  }

  route(route: Route): void {
    let branch = this.#root;
    for (const segment of route.url.split('/')) {
      const name = segment.startsWith(':') ? ':' : segment;
      const child = branch.children.get(name) ?? { children: new Map<string, Branch>(), routes: [] };
      branch.children.set(name, child);
      branch = child;
    }
    branch.routes.push(route);
  }

  ready(): void {
    this.#runHooks('onReady', [], ignore);
  }

  close(): void {
    this.#runHooks('preClose', [], ignore);
  }

  readonly handle: Handler = (incoming, response) => {
    const { genReqId, rewriteUrl, routerOptions } = this.#options;
    const { method, headers, body } = incoming;
    const raw = { socket: {}, ...incoming, url: rewriteUrl(incoming) };
    const [path = '', search = ''] = raw.url.split('?');
    const segments = path.split('/');
    let branch: Branch | undefined = this.#root;
    let wildcard: Branch | undefined;
    for (const segment of segments) {
      wildcard = branch?.children.get('*') ?? wildcard;
      branch = branch?.children.get(segment) ?? branch?.children.get(':');
    }
    const route = (branch ?? wildcard)?.routes.find((one) => one.method.includes(method)) ?? this.#notFound;
    const params: Record<string, string> = {};
    for (const [at, name] of route.url.split('/').entries())
      if (name.startsWith(':')) params[name.slice(1)] = decodeURIComponent(segments[at] ?? '');
    const routing = { params, query: routerOptions.querystringParser(search), is404: route === this.#notFound };
    const routeOptions = { url: route.url, config: route.config ?? {} };
    const request = { raw, method, headers, body, id: genReqId(raw), ip: '10.0.0.1', caller: null, routeOptions, ...routing };
    const reply = { raw: response, hijack: ignore };
    this.#runHooks('onRequest', [request, reply], () => route.handler(request, reply));
  };

  async inject({ payload, ...request }: Request & { readonly payload?: Buffer }): Promise<{
    readonly statusCode: number;
    readonly headers: Headers;
    readonly rawPayload: Buffer;
  }> {
    const { status, headers, body } = await collect(this.handle, { ...request, body: payload });
    return { statusCode: status, headers, rawPayload: body };
  }
}

function ignore(): void {
  // Nothing in a simulated run depends on it.
}
