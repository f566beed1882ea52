/** The namespaces and users that the open pages show, and that the writes change. */
import { type Page, request } from '@playwright/test';
import type { ConfmanClient } from '../../../lib/client/create-client.ts';
import type { Api } from '../api.ts';
import { signUp } from '../invitation.ts';

export const [DEV, PROD, SOURCE, OLD, UNRELATED] = ['shop/dev', 'shop/prod', 'common', 'old/prod', 'other/prod'];
/** The first request exists from the start, and a write opens the second. */
export const ROLLED_OUT = { namespace: PROD, number: 1 };
export const REVIEWED = { namespace: PROD, number: 2 };

export interface Scene {
  readonly api: Api;
  /** The administrator's API key. No browser uses it. */
  readonly root: ConfmanClient;
  /** An administrator with open pages. */
  readonly ada: ConfmanClient;
  /** A user with open pages, who begins as a viewer of everything. */
  readonly max: ConfmanClient;
  /** An approver without open pages. */
  readonly eve: ConfmanClient;
  /** Instances that follow `PROD`. */
  readonly instances: { readonly close: () => void }[];
}

export async function createScene(api: Api, pages: Readonly<Record<'ada' | 'max', Page>>): Promise<Scene> {
  const root = api.client;
  for (const namespace of [DEV, PROD, OLD, UNRELATED]) await api.fill(namespace, { pool: '10', mode: 'fast', db_password: 'first' });
  await api.fill(SOURCE, { region: 'north' });
  await root.policies.put(SOURCE, { sharedWith: [PROD] }, { confirm: true });
  await root.policies.put(PROD, { inherits: [SOURCE] }, { confirm: true });
  await root.accessRules.put('leads', { issuer: 'local', when: [{ claim: 'groups', is: 'leads' }], role: 'editor', namespaces: ['shop'] });
  await root.changeRequests.create(PROD, { title: 'Set size', operations: [{ op: 'put', key: 'size', value: '50' }] });
  const browser = await request.newContext();
  const eve = await signUp(api, browser, { username: 'eve', role: 'viewer', groups: ['leads'] });
  await browser.dispose();
  const ada = await signUp(api, pages.ada.request, { username: 'ada', role: 'admin' });
  const max = await signUp(api, pages.max.request, { username: 'max', role: 'viewer' });
  return { api, root, ada, max, eve, instances: [] };
}
