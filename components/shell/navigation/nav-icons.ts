import {
  Blocks,
  Braces,
  FlaskConical,
  GitPullRequest,
  KeyRound,
  type LucideIcon,
  Network,
  ScrollText,
  ShieldCheck,
  SlidersHorizontal,
  UserPlus,
  Users,
  Webhook,
} from 'lucide-react';
import { paths } from '../paths.ts';
import type { NavPage } from './nav.ts';

const icons: Readonly<Record<string, LucideIcon>> = {
  [paths.home]: SlidersHorizontal,
  [paths.requests]: GitPullRequest,
  [paths.audit]: ScrollText,
  [paths.cluster]: Network,
  [paths.shards()]: Blocks,
  [paths.lab]: FlaskConical,
  [paths.access]: KeyRound,
  [paths.ownKeys]: KeyRound,
  [paths.accessRules]: ShieldCheck,
  [paths.people]: Users,
  [paths.invite]: UserPlus,
  [paths.webhooks]: Webhook,
  [paths.reference]: Braces,
};

/** Returns the icon of a page for menus and the command palette. The bar shows no icons. */
export function iconOf({ href }: NavPage): LucideIcon {
  return icons[href] ?? SlidersHorizontal;
}
