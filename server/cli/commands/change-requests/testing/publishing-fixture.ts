/** Runs command lines against a namespace whose rollouts are driven. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll } from 'vitest';
import { type Phase, phaseOf } from '../../../../../lib/contract/life-cycle.ts';
import { until } from '../../../../../testing/harness/until.ts';
import type { TestNamespace } from '../../../../features/change-requests/testing/review-fixture.ts';
import { type RolloutFixture, rolloutFixture } from '../../../../features/rollouts/testing/rollout-fixture.ts';
import type { TestApiOptions } from '../../../../features/testing/test-api.ts';
import { uniqueName } from '../../../../http/testing/suite-api.ts';
import { type CliResult, type TestProcess, TestWorkspace } from '../../../testing/test-io.ts';

type Caller = TestProcess & { readonly user?: string };

/** A namespace with the entry `a=0`, and the open request 1, which sets it to 1. */
export class Publishing {
  readonly r: RolloutFixture;
  readonly name: string;
  readonly #workspace: TestWorkspace;

  constructor(r: RolloutFixture, workspace: TestWorkspace) {
    this.r = r;
    this.name = r.ns.name;
    this.#workspace = workspace;
  }

  /** Runs a command line, by default as the editor `ann`. `NS` stands for the namespace. */
  async run(line: string, { user = 'ann', ...process }: Caller = {}): Promise<CliResult> {
    const { ns } = this.r;
    const env = { CONFMAN_ENDPOINT: ns.fixture.urls.join(), CONFMAN_KEY: ns.as(user).key, EDITOR: 'printf new >' };
    return this.#workspace.run(line.replaceAll(/\bNS\b/g, ns.name).split(' '), { env, stdin: 'a=new\n', ...process });
  }

  async ok(line: string, caller?: Caller): Promise<string> {
    const { code, stdout, stderr } = await this.run(line, caller);
    if (code !== 0) throw new Error(`${line} exits with ${code}: ${stderr}`);
    return stdout;
  }

  /** Another namespace, whose name sorts after this one. */
  async sibling(policy: object): Promise<TestNamespace> {
    const sibling = this.r.ns.beside(uniqueName('z'));
    await sibling.setPolicy(policy);
    return sibling;
  }

  /** Writes a YAML document for each namespace, and returns the command line that applies them. */
  apply(documents: Readonly<Record<string, string>>): string {
    const folder = uniqueName('config');
    mkdirSync(join(this.#workspace.cwd, folder, 'shop'), { recursive: true });
    for (const [namespace, text] of Object.entries(documents)) writeFileSync(join(this.#workspace.cwd, folder, `${namespace}.yaml`), text);
    return `apply ${folder} --documents --yes`;
  }

  async phase(number: number): Promise<Phase> {
    return phaseOf(await this.r.ns.show('ann', number));
  }

  async until(number: number, phase: Phase): Promise<void> {
    await until(`#${number} is ${phase}`, async () => (await this.phase(number)) === phase);
  }

  /** Has the first instance reject the running rollout of a request. */
  async reject(number: number): Promise<void> {
    const { r } = this;
    const body = { namespace: this.name, version: '0:0', rollout: (await r.ns.show('ann', number)).rollout?.id, status: 'rejected' };
    const headers = r.headers([...r.streams.keys()][0] ?? '');
    await until(`#${number} is rejected`, async () => {
      r.skip(500);
      await r.ns.fixture.apis.apps[1]?.inject({ method: 'POST', url: '/api/v1/readers', headers, body });
      return (await this.phase(number)) === 'rolled-back';
    });
  }

  /** Has all instances accept the rollout of a request, until it is published. */
  async accept(number: number): Promise<void> {
    const { r } = this;
    const round = async (): Promise<Phase> => {
      r.skip(500);
      const { rollout } = await r.ns.show('ann', number);
      const body = { namespace: this.name, version: '0:0', rollout: rollout?.id, status: 'accepted' };
      for (const id of rollout === undefined ? [] : r.streams.keys())
        await r.ns.fixture.apis.apps[1]?.inject({ method: 'POST', url: '/api/v1/readers', headers: r.headers(id), body });
      return this.phase(number);
    };
    await until(`#${number} is published`, async () => (await round()) === 'published');
  }
}

/** Call at the top of a test file. */
export function publishingFixture(options: TestApiOptions = {}): {
  readonly prepared: (policy?: object) => Promise<Publishing>;
  readonly workspace: TestWorkspace;
} {
  const prepared = rolloutFixture(options);
  const workspace = new TestWorkspace();
  afterAll(() => workspace.remove());
  return { prepared: async (policy) => new Publishing(await prepared(policy), workspace), workspace };
}
