import type { Role } from '../../../lib/contract/model.ts';
import { paths } from '../paths.ts';

/** A page of the main navigation. */
export interface NavPage {
  readonly href: string;
  readonly label: string;
  /** Start of the addresses that belong to this page; its own address by default. */
  readonly below?: readonly string[] | undefined;
  /** Roles for which the page is useful; all roles by default. */
  readonly roles?: readonly Role[] | undefined;
}

/**
 * Pages of the main navigation in their order. The bar, the drawer and the command
 * palette show this list. It contains only pages whose routes exist.
 */
const pages: readonly NavPage[] = [
  {
    href: paths.home,
    label: 'Configuration',
    below: ['/namespace', '/service', '/text', '/clients', '/settings', '/entry', '/history', '/new', '/deleted', '/compare', '/search'],
  },
  { href: paths.requests, label: 'Requests' },
  { href: paths.audit, label: 'Audit' },
  { href: paths.cluster, label: 'Cluster', roles: ['admin'] },
  { href: paths.shards(), label: 'Shards', roles: ['admin'] },
  { href: paths.lab, label: 'Lab' },
  { href: paths.access, label: 'Access' },
  { href: paths.webhooks, label: 'Webhooks', roles: ['admin'] },
  { href: paths.reference, label: 'API' },
];

/** Returns the pages that the navigation shows to a role. */
export function pagesFor(role: Role): readonly NavPage[] {
  return pages.filter(({ roles }) => roles === undefined || roles.includes(role));
}

/** Whether an address belongs to a page. */
export function covers({ href, below = [href] }: NavPage, path: string): boolean {
  return path === href || below.some((start) => path === start || path.startsWith(`${start}/`));
}
