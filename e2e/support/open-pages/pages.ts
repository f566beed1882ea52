/** The pages that stay open. Each page of `app/` is in one of the two tables. */
import { paths } from '../../../components/shell/paths.ts';
import { DEV, OLD, PROD, REVIEWED, ROLLED_OUT } from './scene.ts';

export interface PageRow {
  readonly user: 'ada' | 'max';
  readonly path: string;
  /** Whether it shows all services or keys, so that no write is unrelated to it. */
  readonly showsAll?: true;
  /** Why it may say that it is out of date. It then has to equal a fresh load after one click. All others have to without any. */
  readonly offersNewer?: string;
}

/** A page without data of its own. Only here are the top bar and the tree compared. */
export const FRAME = '/search';

export const AUDIT = `${paths.audit}?search=pool`;

export const PAGES: readonly PageRow[] = [
  { user: 'max', path: FRAME },
  { user: 'max', path: paths.home, showsAll: true },
  { user: 'max', path: paths.search('pool'), showsAll: true, offersNewer: 'events have no values, so any write may add a match' },
  { user: 'max', path: paths.requests, showsAll: true },
  { user: 'max', path: paths.service('shop') },
  { user: 'max', path: paths.namespace(PROD) },
  { user: 'max', path: paths.namespace(OLD) },
  { user: 'max', path: paths.entry(PROD, 'pool') },
  { user: 'max', path: paths.timeline('shop') },
  { user: 'max', path: paths.compare(DEV, PROD) },
  { user: 'max', path: paths.request(REVIEWED) },
  { user: 'max', path: paths.ownKeys },
  { user: 'ada', path: paths.history(PROD, 'pool') },
  { user: 'ada', path: paths.text(PROD) },
  { user: 'ada', path: paths.newEntry(PROD) },
  { user: 'ada', path: paths.deleted(PROD) },
  { user: 'ada', path: paths.clients(PROD) },
  { user: 'ada', path: paths.settings(PROD) },
  { user: 'ada', path: paths.request(ROLLED_OUT) },
  { user: 'ada', path: paths.request(REVIEWED) },
  { user: 'ada', path: AUDIT, showsAll: true, offersNewer: 'new events do not move the list while somebody reads it' },
  { user: 'ada', path: paths.access, showsAll: true },
  { user: 'ada', path: paths.accessRules },
  { user: 'ada', path: paths.people },
  { user: 'ada', path: paths.webhooks },
  { user: 'ada', path: paths.shards() },
];

/** The pages that are not kept open, each with its reason. */
export const OTHER_PAGES: Readonly<Record<string, string>> = {
  '/cluster': 'its charts and its journal depend on when it was opened',
  '/lab': 'it shows only an experiment of its own',
  '/reference': 'no write changes it',
  '/sign-in': 'a form without a session',
  '/sign-in/invitation': 'a form without a session',
  '/sign-in/password': 'a form without data',
};
