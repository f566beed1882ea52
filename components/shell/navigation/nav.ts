import { paths } from '../paths.ts';

/** A page of the main navigation. */
export interface NavPage {
  readonly href: string;
  readonly label: string;
  /** Start of the addresses that belong to this page; its own address by default. */
  readonly below?: readonly string[] | undefined;
}

/** Pages in the bar. The rest are in `more-pages.ts`, which no first load needs. */
export const MAIN_PAGES: readonly NavPage[] = [
  {
    href: paths.home,
    label: 'Configuration',
    below: ['/namespace', '/service', '/text', '/clients', '/settings', '/entry', '/history', '/new', '/deleted', '/compare', '/search'],
  },
  { href: paths.requests, label: 'Requests' },
  { href: paths.audit, label: 'Audit' },
  { href: paths.cluster, label: 'Cluster', below: [paths.shards(), paths.lab] },
];

/** Whether an address belongs to a page. */
export function covers({ href, below = [href] }: NavPage, path: string): boolean {
  return path === href || below.some((start) => path === start || path.startsWith(`${start}/`));
}
