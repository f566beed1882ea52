import type { Session } from '../../../lib/contract/schemas/access.ts';
import { isClusterAdmin } from '../administers.ts';
import { paths } from '../paths.ts';
import type { NavPage } from './nav.ts';

export const CLUSTER_TABS: readonly NavPage[] = [
  { href: paths.cluster, label: 'Nodes' },
  { href: paths.shards(), label: 'Shards' },
  { href: paths.lab, label: 'Lab' },
];

/** Returns the pages about access that a user may open. */
export function accessPages(session: Session): readonly NavPage[] {
  const adminPages = [
    { href: paths.people, label: 'Users' },
    { href: paths.access, label: 'API keys', below: [] },
    { href: paths.accessRules, label: 'Access rules' },
  ];
  const tokensPage = { href: paths.ownKeys, label: 'Personal access tokens' };
  return [...(isClusterAdmin(session) ? adminPages : []), ...(session.actor.kind === 'person' ? [tokensPage] : [])];
}

/** Returns the pages in the menu Manage. */
export function morePages(session: Session): readonly NavPage[] {
  return [
    ...(isClusterAdmin(session) ? [{ href: paths.invite, label: 'Invite user' }] : []),
    ...accessPages(session),
    ...(isClusterAdmin(session) ? [{ href: paths.webhooks, label: 'Webhooks' }] : []),
    { href: paths.reference, label: 'API reference' },
  ];
}
