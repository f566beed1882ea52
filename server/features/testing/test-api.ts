/** API applications over a test cluster. Tests inject requests, or let them listen on free loopback ports. */
import type { FastifyInstance } from 'fastify';
import { pino } from 'pino';
import { TEST_ADMIN_SECRET, TestCluster, type TestClusterOptions } from '../../engine/testing/test-cluster.ts';
import { LOG_REDACTION } from '../../http/logging.ts';
import type { Sources } from '../../services/settings.ts';
import { createApi } from '../create-api.ts';
import type { ApiSettings } from '../../http/runtime.ts';

export interface TestApis {
  readonly cluster: TestCluster;
  /** One application per node, in the order of the nodes. */
  readonly apps: readonly FastifyInstance[];
  readonly adminKey: string;
  /** Makes every node listen, by default on free ports. Returns their base URLs. */
  listen(ports?: readonly number[]): Promise<readonly string[]>;
  close(): Promise<void>;
}

export const TEST_SESSION_SECRET = 'a secret of the test cluster';

export const TEST_SETTINGS: ApiSettings = {
  defaultConsistency: 'eventual',
  valueBytesMax: 1024 * 1024,
  strictNamespaces: false,
  waitersMax: 10_000,
  readCacheBytes: 4 * 2 ** 20,
  blockingQueriesMax: 10_000,
  readyLagEntriesMax: 1_000,
  staleMsMax: { voter: 0, readReplica: 0 },
  writeDeadlineMs: 5_000,
  streamsMax: 100,
  advertiseUrl: 'http://127.0.0.1',
  allowedOrigins: [],
  trustedIssuersFile: null,
  oidc: null,
  localUsers: true,
  trustedProxies: [],
  webhookAllow: [],
  webhookProxy: false,
  prometheus: null,
  sessionMs: 86_400_000,
};

export interface TestApiOptions extends TestClusterOptions {
  readonly settings?: Partial<ApiSettings> | undefined;
  readonly sources?: Sources | undefined;
  /** Whether the leader drives moves and automatic publications by itself. */
  readonly runsJobs?: boolean | undefined;
  /** Called with every line that the nodes log. */
  readonly logged?: ((line: string) => void) | undefined;
}

export function startTestApis(options: TestApiOptions = {}): TestApis {
  const cluster = new TestCluster({ timers: options.sources, ...options });
  const settings = { ...TEST_SETTINGS, ...options.settings };
  const apps = cluster.engines.map((engine) => {
    const app = createApi({
      engine,
      settings,
      sessionSecret: TEST_SESSION_SECRET,
      logger:
        options.logged === undefined
          ? pino({ level: 'silent' })
          : pino({ level: 'info', redact: LOG_REDACTION }, { write: options.logged }),
      version: '0.0.0-test',
      sources: options.sources,
      passwordCost: 'scrypt$16$8$1',
      runsJobs: options.runsJobs,
    });
    engine.serveRelays(app.relay);
    return app;
  });
  return {
    cluster,
    apps,
    adminKey: options.adminSecret ?? TEST_ADMIN_SECRET,
    listen: async (ports = []) => {
      const urls: string[] = [];
      for (const [at, app] of apps.entries()) {
        // Clients share this thread, and `fetch` opens connections that it uses much later. Either would get a 408.
        Object.assign(app.server, { headersTimeout: 0, requestTimeout: 0 });
        const url = await app.listen({ host: '127.0.0.1', port: ports[at] ?? 0 });
        const engine = cluster.engines[at];
        if (engine !== undefined) engine.url = url;
        urls.push(url);
      }
      return urls;
    },
    close: async () => {
      const closed = Promise.all(apps.map((app) => app.close()));
      // Node.js does not count a connection as idle that was opened and never used. A real node cuts it at the end of its grace period.
      for (const app of apps) app.server.closeAllConnections();
      await closed;
      cluster.close();
    },
  };
}
