/** A service whose pipeline and user start and stop rollouts, with the CLI of either version. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import type { ChangeRequest } from '../../../lib/contract/schemas/change-requests.ts';
import type { Rollout } from '../../../lib/contract/schemas/rollouts.ts';
import { until, untilSettled } from '../../../testing/harness/until.ts';
import { type CliResult, confman } from '../../cluster/cli.ts';
import type { RealCluster } from '../../cluster/cluster.ts';
import { Fleet } from '../../rollouts/fleet.ts';

const LATEST = { consistency: 'linearizable' } as const;
/** The file of each change, and the number of its request. The files have different keys, so no job supersedes another's request. */
export const STOPPED = { number: 1, file: 'v: stopped' };
export const RUNNING = { number: 2, file: 'r: running' };
export const WAITING = { number: 3, file: 'w: waiting' };
type Change = typeof STOPPED;

/** A namespace that requires rollouts, with a pipeline, the user ana, and two instances that print `v,r,w` at each start. */
export class Service {
  readonly fleet: Fleet;
  readonly keys: { readonly ci: string; readonly ana: string };

  private constructor(fleet: Fleet, keys: { readonly ci: string; readonly ana: string }) {
    this.fleet = fleet;
    this.keys = keys;
  }

  static async open(cluster: RealCluster, cli: string): Promise<Service> {
    const fleet = await Fleet.open(cluster, onTestFinished);
    const { client, namespace } = fleet;
    const keyOf = async (name: string): Promise<string> =>
      (await client.keys.create({ name, role: 'editor', scope: [namespace] })).data.secret ?? '';
    const keys = { ci: await keyOf('ci'), ana: await keyOf('ana') };
    await client.policies.put(namespace, { rollout: { required: true, stages: [50, 100], bake: 'manual' } });
    for (let at = 0; at < 2; at++) fleet.spawn('run', ['--min-uptime', '1s', '--', 'sh', '-c', 'echo "$V,$R,$W"; exec cat'], cli);
    await fleet.confirmed(2);
    return new Service(fleet, keys);
  }

  /** The values with which each instance runs now, sorted. */
  get values(): readonly string[] {
    return this.fleet.starts.map((starts) => starts.split(' ').at(-1) ?? '').toSorted();
  }

  async runs(...values: readonly string[]): Promise<void> {
    await until(`the instances run ${values.join(' and ')}`, () => {
      if (this.values.join(' ') !== values.join(' ')) throw new Error(JSON.stringify(this.fleet.starts));
      return true;
    });
  }

  /** Runs the pipeline's job. With `--wait 0`, it exits with 7 for a stopped change, and with 9 for an unfinished one. */
  async job(cli: string, file: string, flags: readonly string[] = ['--wait', '0']): Promise<CliResult> {
    const { folder, namespace, env } = this.fleet;
    const path = join(folder, 'config.yaml');
    await writeFile(path, `${file}\n`);
    return confman(['apply', path, '-n', namespace, '--yes', ...flags], { ...env, CONFMAN_KEY: this.keys.ci }, cli);
  }

  async request({ number }: Change): Promise<ChangeRequest> {
    return (await this.fleet.client.changeRequests.get({ namespace: this.fleet.namespace, number }, LATEST)).data;
  }

  async numbers(): Promise<readonly number[]> {
    const numbers: number[] = [];
    for await (const { number } of this.fleet.client.changeRequests.list({ namespace: this.fleet.namespace, ...LATEST }))
      numbers.push(number);
    return numbers.toSorted((a, b) => a - b);
  }
}

async function asAna(service: Service, cli: string, action: string): Promise<string> {
  const result = await confman(['rollout', action, service.fleet.namespace], { ...service.fleet.env, CONFMAN_KEY: service.keys.ana }, cli);
  expect(result, result.err).toMatchObject({ code: 0 });
  return result.out;
}

/** Waits until the leader knows that so many instances have accepted a running rollout. */
export async function accepted(service: Service, { number }: Change, count: number): Promise<Rollout> {
  const { client, namespace } = service.fleet;
  return untilSettled(`${count} instances have accepted #${number}`, async () => {
    const { data } = await client.changeRequests.rollout({ namespace, number }, LATEST);
    expect(data.state, data.status).toBe('running');
    if (data.counts.accepted !== count) throw new Error(JSON.stringify(data));
    return data;
  });
}

/** The pipeline rolls out `STOPPED`, and ana rolls it back. @returns the id of that rollout */
export async function rollBack(service: Service, cli: string): Promise<string> {
  expect(await service.job(cli, STOPPED.file)).toMatchObject({ code: 9 });
  const { id } = await accepted(service, STOPPED, 1);
  await service.runs('good,,', 'stopped,,');
  await asAna(service, cli, 'rollback');
  await service.runs('good,,', 'good,,');
  return id;
}

/** Runs jobs with the file of `STOPPED`, and expects that none starts or queues that change. @param id of its only rollout */
export async function expectStopped(service: Service, cli: string, id: string): Promise<void> {
  const numbers = await service.numbers();
  expect(await service.job(cli, STOPPED.file)).toMatchObject({ code: 7 });
  expect(await service.job(cli, STOPPED.file, ['--when-approved'])).toMatchObject({ code: 7 });
  const reason = `v is stopped, because ana has rolled back #${STOPPED.number}`;
  expect(await asAna(service, cli, 'status')).toContain(reason);
  const { code, err } = await service.job(cli, `${STOPPED.file}\nother: new`, ['--when-approved']);
  expect([code, err]).toEqual([7, expect.stringContaining(`${service.fleet.namespace} was left alone: ${reason}`)]);
  expect(await service.request(STOPPED)).toMatchObject({ state: 'open', whenApproved: null, rollout: { id, state: 'rolled-back' } });
  expect(await service.numbers()).toEqual(numbers);
}

export async function advance(service: Service, change: Change, count: number): Promise<void> {
  const rollout = await accepted(service, change, count);
  await service.fleet.client.changeRequests.controlRollout(rollout, { id: rollout.id, action: 'advance' });
}
