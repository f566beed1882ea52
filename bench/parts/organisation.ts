/** Fills a cluster like an organisation with many services, and records the limits that refuse it. */
import type { ConfmanClient } from '../../lib/client/create-client.ts';
import { isConfmanError } from '../../lib/client/errors.ts';

const TEAM_SIZE = 25;
const WRITERS = 32;
const SOURCE = 'shared/prod';
const KEYS = ['pool', 'timeout', 'retries', 'log-level', 'database-url'];
/** Every fifth service has a policy of its own. Policies are written one at a time, so they take most of the time. */
const POLICY_EVERY = 5;

const teamName = (team: number): string => `org/team${team}`;
export const serviceName = (at: number): string => `${teamName(Math.floor(at / TEAM_SIZE))}/svc${at}`;

export class Organisation {
  /** The first refusal of each thing that was tried. */
  readonly refusals = new Map<string, string>();
  readonly #client: ConfmanClient;
  #size = 0;

  constructor(client: ConfmanClient) {
    this.#client = client;
  }

  async growTo(size: number): Promise<void> {
    const { config, policies, keys } = this.#client;
    if (this.#size === 0) {
      await config.put(SOURCE, 'region', { value: 'north' });
      await policies.put(SOURCE, { sharedWith: ['org'] }, { confirm: true, maxWaitMs: 10_000 });
    }
    const added = Array.from({ length: size - this.#size }, (_, at) => this.#size + at);
    const queue = added.values();
    const write = async (): Promise<void> => {
      for (const at of queue) {
        for (const environment of ['dev', 'staging', 'prod'])
          await config.batch(`${serviceName(at)}/${environment}`, {
            operations: KEYS.map((key) => ({ op: 'put', key, value: `${environment}-${at}` })),
          });
        await this.#attempt('an API key per service', async () =>
          keys.create({ name: `svc${at}`, role: 'viewer', scope: [serviceName(at)] }),
        );
      }
    };
    await Promise.all(Array.from({ length: WRITERS }, write));
    for (const at of added.filter((one) => one % POLICY_EVERY === 0)) {
      const prod = `${serviceName(at)}/prod`;
      const isLinked = await this.#attempt('one source for all', async () => policies.put(prod, { inherits: [SOURCE] }));
      if (!isLinked) await policies.put(prod, { required: ['pool'] });
    }
    this.#size = size;
  }

  /** Gives each team its access rules and a paused webhook. @param url stands in for the issuer and the receiver */
  async equipTeams(url: string): Promise<void> {
    const { accessRules, webhooks, keys } = this.#client;
    const teams = Array.from({ length: Math.ceil(this.#size / TEAM_SIZE) }, (_, team) => teamName(team));
    for (const [at, team] of teams.entries()) {
      const namespaces = [team];
      for (const role of ['viewer', 'editor', 'admin'] as const) {
        const name = `team${at}-${role}`;
        await this.#attempt('three access rules per team', async () =>
          accessRules.put(name, { issuer: url, when: [{ claim: 'sub', is: name }], role, namespaces }),
        );
      }
      await this.#attempt('a webhook per team', async () => webhooks.put(`team${at}`, { url, namespaces, paused: true }));
    }
    await this.#attempt('an API key that names each team', async () => keys.create({ name: 'teams', role: 'viewer', scope: teams }));
  }

  /** @returns false if this write, or an earlier one of its kind, was refused */
  async #attempt(what: string, write: () => Promise<unknown>): Promise<boolean> {
    if (this.refusals.has(what)) return false;
    try {
      await write();
      return true;
    } catch (error) {
      if (!isConfmanError(error) || error.retryable) throw error;
      this.refusals.set(what, error.message);
      return false;
    }
  }
}
