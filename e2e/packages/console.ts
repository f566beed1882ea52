/** Does what a new user does in the browser: opens the console, signs in, and opens every page with all files that it loads. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { paths } from '../../components/shell/paths.ts';
import { rawRequest } from '../cluster/http.ts';
import { until } from '../../testing/harness/until.ts';

/** Address of each page, with a text that only this page shows if the namespace contains the entry. */
export function consolePages(
  namespace: string,
  key: string,
  value: string,
): Readonly<Record<string, readonly [address: string, shows: string]>> {
  return {
    '/': [paths.home, namespace],
    '/sign-in': [paths.signIn(), 'Sign in'],
    '/namespace/[...namespace]': [paths.namespace(namespace), key],
    '/entry/[...namespace]': [paths.entry(namespace, key), value],
    '/history/[...namespace]': [paths.history(namespace, key), value],
    '/new/[...namespace]': [paths.newEntry(namespace), 'New key'],
    '/deleted/[...namespace]': [paths.deleted(namespace), 'Deleted'],
    '/service/[...namespace]': [paths.service(namespace), `<title>${namespace}`],
    '/text/[...namespace]': [paths.text(namespace), `Edit as text · ${namespace}`],
    '/clients/[...namespace]': [paths.clients(namespace), `Clients · ${namespace}`],
    '/settings/[...namespace]': [paths.settings(namespace), `Settings · ${namespace}`],
    '/requests': [paths.requests, '<title>Change requests'],
    '/requests/[...namespace]': [paths.request({ namespace, number: 1 }), '<title>Change requests'],
    '/sign-in/invitation': ['/sign-in/invitation', 'Set a password'],
    '/sign-in/password': ['/sign-in/password', 'Change password'],
    '/compare': [paths.compare(namespace, namespace), 'Compare'],
    '/search': [paths.search(key), key],
    '/audit': [paths.audit, key],
    '/cluster': [paths.cluster, 'n1'],
    '/shards': [paths.shards(), 'default'],
    '/webhooks': [paths.webhooks, '<title>Webhooks'],
    '/lab': [paths.lab, '<title>Consistency lab'],
    '/access': [paths.access, 'admin'],
    '/access/rules': [paths.accessRules, '<title>Access rules'],
    '/access/people': [paths.people, '<title>Users'],
    '/access/mine': [paths.ownKeys, 'Personal access tokens'],
    '/reference': [paths.reference, '/api/v1'],
  };
}

const PAGES = consolePages('shop', 'greeting', 'hello');
const SHOW_MS = 20_000;

export class Console {
  readonly #url: string;
  readonly #cookie: string;
  /** Scripts and styles that pages have already loaded. */
  readonly #loaded = new Set<string>();

  private constructor(url: string, cookie: string) {
    this.#url = url;
    this.#cookie = cookie;
  }

  static async signIn(url: string, key: string): Promise<Console> {
    // The pages are available a little later than the API.
    await until('the page to sign in', async () => (await rawRequest(`${url}/sign-in`)).status === 200);
    const session = await rawRequest(`${url}/api/v1/session`, { method: 'POST', body: { key } });
    if (session.status !== 200) throw new Error(`signing in was answered with ${session.status}: ${session.text}`);
    return new Console(url, session.headers['set-cookie']?.split(';')[0] ?? '');
  }

  /** @returns the text of a page, after all of its scripts and styles were loaded */
  async open(address: string): Promise<string> {
    const headers = address.startsWith('/sign-in') ? {} : { cookie: this.#cookie };
    const page = await rawRequest(`${this.#url}${address}`, { headers });
    if (page.status !== 200) throw new Error(`${address} is answered with ${page.status}: ${page.text.slice(0, 200)}`);
    const assets = new Set(page.text.match(/\/_next\/static\/[\w./~-]+\.(?:js|css|woff2)/g));
    if (assets.size === 0) throw new Error(`${address} loads no script`);
    for (const asset of assets) {
      if (this.#loaded.has(asset)) continue;
      const { status } = await rawRequest(`${this.#url}${asset}`);
      if (status !== 200) throw new Error(`${address} wants ${asset}, and that is answered with ${status}`);
      this.#loaded.add(asset);
    }
    return page.text;
  }

  /**
   * Returns why a page does not show a text; empty if it does. Data that a node does not have at once, such as the state of the cluster, is
   * in the page when it is requested again.
   */
  async #problemOf(address: string, shows: string): Promise<string> {
    try {
      await until(`it shows "${shows}"`, async () => (await this.open(address)).includes(shows), SHOW_MS);
      return '';
    } catch (error) {
      return error instanceof Error ? error.message : String(error);
    }
  }

  /**
   * Opens every page of a build.
   * @param built folder of the product from which the node was started
   * @returns the problem of each page; empty for a page without one
   */
  async openAll(built: string): Promise<Readonly<Record<string, string>>> {
    const manifest = JSON.parse(readFileSync(join(built, '.next', 'app-path-routes-manifest.json'), 'utf8')) as Record<string, string>;
    const routes = Object.entries(manifest).flatMap(([file, route]) => (file.endsWith('/page') && !route.startsWith('/_') ? [route] : []));
    const found: Record<string, string> = {};
    for (const route of routes) {
      const [address, shows] = PAGES[route] ?? [];
      if (address === undefined || shows === undefined) found[route] = 'no address is known for it';
      else found[route] = await this.#problemOf(address, shows);
    }
    return found;
  }
}
