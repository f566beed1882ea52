/** Keeps the pods of a service running as Kubernetes does: it restarts, probes, scales and replaces them. */
import { Instance, type InstanceListener } from './instance.ts';
import type { Network } from './network.ts';
import type { Pod, Program } from './program.ts';
import type { Service } from './scenario.ts';
import { kernel } from './system/kernel.ts';

const PROBE_MS = 2000;
/** The pauses of a crash loop. */
const BACKOFF_MS = { min: 2000, max: 40_000 };
/** Time for which a new pod may stay unready before a rolling restart gives up. */
const PROGRESS_MS = 30_000;

export class Deployment {
  readonly service: Service;
  /** Every pod so far, including deleted ones. */
  readonly allPods: Pod[] = [];
  readonly #network: Network;
  readonly #listener: InstanceListener;
  /** Pods that are not deleted. */
  readonly #pods = new Set<Pod>();
  readonly #lifetimes: { readonly instance: Instance; endMs: number }[] = [];

  constructor(service: Service, network: Network, listener: InstanceListener) {
    this.service = service;
    this.#network = network;
    this.#listener = listener;
  }

  /** Instances whose process runs, and is not being shut down. */
  get instances(): readonly Instance[] {
    return this.#lifetimes.map(({ instance }) => instance).filter(({ program }) => !program.isLeaving);
  }

  get programs(): readonly Program[] {
    return this.instances.map(({ program }) => program);
  }

  /** Whether every pod has a process. */
  get isComplete(): boolean {
    return this.instances.length === this.#pods.size;
  }

  /** The pods that have had a process since then. */
  podsSince(sinceMs: number): readonly Pod[] {
    return [...new Set(this.#lifetimes.filter(({ endMs }) => endMs >= sinceMs).map(({ instance }) => instance.program.pod))];
  }

  wasDown(pod: Pod, sinceMs: number): boolean {
    const program = this.instanceOf(pod)?.program;
    return program?.isServing !== true || program.upMs >= sinceMs;
  }

  /** @param restarts those of the pod that it replaces */
  add(restarts = 0): Pod {
    const { service } = this;
    const number = this.allPods.length + 1;
    const name = `${service.name}-${number}`;
    const pod: Pod = { service, number, name, disk: new Map(), taken: [], exits: 0, isIll: false, troubleMs: -Infinity, leftMs: -Infinity };
    this.allPods.push(pod);
    this.#pods.add(pod);
    this.#launch(pod, restarts);
    return pod;
  }

  remove(pod: Pod): void {
    if (this.#pods.size > 1 && this.#pods.delete(pod)) this.instanceOf(pod)?.terminate();
  }

  /** Kills a pod for good, as when its machine fails. */
  vanish(pod: Pod): void {
    if (this.#pods.size > 1 && this.#pods.delete(pod)) this.instanceOf(pod)?.kill();
  }

  /** Replaces the pods one by one. With a surge, each old one runs until its successor serves. */
  async restartAll(surges = true): Promise<void> {
    for (const old of Array.from(this.#pods)) {
      if (!surges) this.remove(old);
      const pod = this.add();
      const endMs = kernel().nowMs + PROGRESS_MS;
      while (this.instanceOf(pod)?.program.isServing !== true && kernel().nowMs < endMs) await kernel().sleep(PROBE_MS);
      if (kernel().nowMs >= endMs) return;
      this.remove(old);
    }
  }

  /** Begins or ends a crash loop that no value causes. */
  setCrashing(pod: Pod, isCrashing: boolean): void {
    pod.isCrashing = isCrashing;
    this.setIll(pod, isCrashing);
    if (isCrashing) this.instanceOf(pod)?.program.crash();
  }

  setIll(pod: Pod, isIll: boolean): void {
    pod.isCrashing &&= isIll;
    if (pod.isIll === isIll || (isIll && !this.service.checked && pod.isCrashing !== true)) return;
    kernel().log(pod.name, isIll ? 'falls ill' : 'recovers');
    pod.isIll = isIll;
    if (isIll) pod.troubleMs = kernel().nowMs;
    this.instanceOf(pod)?.program.update();
  }

  instanceOf(pod: Pod): Instance | undefined {
    return this.instances.find(({ program }) => program.pod === pod);
  }

  #launch(pod: Pod, restarts: number): void {
    const { world } = kernel();
    const onExit = (): void => {
      pod.exits += 1;
      lifetime.endMs = kernel().nowMs;
      const { isRenamed = false, restartMs = Math.min(BACKOFF_MS.max, BACKOFF_MS.min * 4 ** restarts) } = this.service;
      kernel().after(restartMs, world, () => {
        if (!this.#pods.has(pod)) return;
        if (!isRenamed) return this.#launch(pod, restarts + 1);
        this.#pods.delete(pod);
        this.add(restarts + 1);
      });
    };
    const instance = new Instance(pod, world.random.fork(`${pod.name} ${restarts}`), this.#network, this.#listener, onExit);
    const lifetime = { instance, endMs: Infinity };
    this.#lifetimes.push(lifetime);
    this.#probe(instance, kernel().nowMs);
  }

  /** @param sinceMs when the probe last ended the program */
  #probe(instance: Instance, sinceMs: number): void {
    const { liveness } = this.service;
    const { program } = instance;
    if (liveness === null || program.isLeaving) return;
    const { nowMs, world } = kernel();
    // Each start gets its time, as with `--liveness` or a startup probe.
    const fails = program.values !== null && nowMs - Math.max(program.downMs ?? nowMs, program.startedMs, sinceMs) >= liveness.afterMs;
    if (fails) instance.endProgram(liveness.signal);
    kernel().after(PROBE_MS, world, () => this.#probe(instance, fails ? nowMs : sinceMs));
  }
}
