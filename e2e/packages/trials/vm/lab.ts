/**
 * Runs a virtual machine and an administrator's computer in namespaces of their own. The network has no way out, and all processes end
 * with the test's. `.build/vm/NAME/logs` keeps the commands with their output, and the machine's console and journal.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, cpSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { vi } from 'vitest';
import { shellWord } from '../../../../lib/kernel/shell-word.ts';
import { ROOT } from '../../../../scripts/install.mjs';
import { until } from '../../../../testing/harness/until.ts';
import { must } from '../base-image.ts';
import { CACHE, type System } from './system.ts';

/** Some sandboxes have /dev/kvm without the processor's support, and cannot boot an ordinary kernel with it. */
export const isEmulated = !existsSync('/dev/kvm') || !/\b(?:vmx|svm)\b/.test(readFileSync('/proc/cpuinfo', 'utf8'));

/** Settings that the nodes get in addition to the manual's. Emulated Node.js is tens of times slower. */
export const NODE_SETTINGS: Readonly<Record<string, string>> = isEmulated
  ? { CONFMAN_TICK: '500ms', CONFMAN_ELECTION_TIMEOUT: '10s', CONFMAN_WRITE_DEADLINE: '30s' }
  : {};

// A test with a dozen starts of emulated Node.js can outlast the limit of other trials.
vi.setConfig({ testTimeout: 3_600_000, hookTimeout: 3_600_000 });

/** First line of every script. */
const CLI_SETTINGS = isEmulated ? 'export CONFMAN_TIMEOUT=2m' : '';

/** Address of the administrator's computer. */
export const COMPUTER = '192.0.2.1';
export const addressOf = (number: number): string => `192.0.2.${10 + number}`;
export const hostOf = (number: number): string => `node${number}.example.com`;

/** Runs a script with `bash -e`. @returns its standard output @throws Error with its output if it fails */
export type Shell = (script: string) => Promise<string>;

export const eventually: typeof until = async (what, check) => until(what, check, { timeoutMs: 900_000, intervalMs: 5000 });

export class Lab {
  readonly dir: string;
  /** Home and working directory on the administrator's computer. It has a copy of `deploy`. */
  readonly home: string;
  readonly #path: string;
  /** Holds the namespaces until its input closes. */
  readonly #holder = spawn('unshare', ['--net', '--pid', '--fork', '--mount-proc', 'bash', '-c', 'echo; read -r'], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });

  private constructor(name: string, programs: readonly string[]) {
    this.dir = join(CACHE, name);
    this.home = join(this.dir, 'work', 'home');
    this.#path = [join(this.home, 'bin'), ...programs, dirname(process.execPath), process.env['PATH']].join(delimiter);
  }

  /** @param programs further folders with commands for the administrator's computer */
  static async open(name: string, programs: readonly string[] = []): Promise<Lab> {
    const lab = new Lab(name, programs);
    await once(lab.#holder.stdout, 'data');
    must('rm', ['-rf', lab.dir]);
    for (const folder of [join(lab.dir, 'logs'), join(lab.home, 'bin')]) mkdirSync(folder, { recursive: true });
    cpSync(join(ROOT, 'deploy'), join(lab.home, 'deploy'), { recursive: true, filter: (path) => !path.endsWith('/secrets') });
    lab.install(ROOT);
    lab.put('hosts', ['127.0.0.1 localhost', ...[1, 2, 3].map((number) => `${addressOf(number)} ${hostOf(number)}`), ''].join('\n'));
    const ssh = [`IdentityFile "${lab.home}/id"`, 'BatchMode yes', 'StrictHostKeyChecking no', 'UserKnownHostsFile /dev/null'];
    lab.put(
      'ssh_config',
      [
        ...ssh,
        'LogLevel error',
        'KexAlgorithms curve25519-sha256',
        'ControlMaster auto',
        'ControlPath /run/ssh-%h',
        'ControlPersist yes',
      ].join('\n'),
    );
    await lab.sh(`
      ssh-keygen -q -t ed25519 -N '' -f id
      mount -t tmpfs tmpfs /run
      mount --bind hosts /etc/hosts
      mount --bind ssh_config /etc/ssh/ssh_config
      ip link set dev lo up
      ip tuntap add dev lan mode tap
      ip link set dev lan up
      ip address add ${COMPUTER}/24 dev lan`);
    return lab;
  }

  /** Returns the path for a large file, which is deleted at the end. */
  scratch(name: string): string {
    return join(this.dir, 'work', name);
  }

  put(name: string, content: string): void {
    writeFileSync(join(this.home, name), content);
  }

  /** Makes the package in a folder the computer's `confman`. */
  install(folder: string): void {
    rmSync(join(this.home, 'bin', 'confman'), { force: true });
    const { bin } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as { readonly bin: { readonly confman: string } };
    symlinkSync(join(folder, bin.confman), join(this.home, 'bin', 'confman'));
  }

  /** The shell of the administrator's computer. */
  readonly sh: Shell = async (script) => {
    const namespaces = `/proc/${this.#holder.pid}/ns`;
    const enter = [`--net=${namespaces}/net`, `--mount=${namespaces}/mnt`, `--pid=${namespaces}/pid_for_children`];
    const env = { PATH: this.#path, HOME: this.home } as unknown as NodeJS.ProcessEnv;
    const child = spawn('nsenter', [...enter, 'bash', '-ec', `${CLI_SETTINGS}\ncd\n${script}`], { env, stdio: ['ignore', 'pipe', 'pipe'] });
    const [out, err, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close') as Promise<[number]>]);
    const report = `$ ${script}\n${out.slice(-4000)}${err.slice(-4000)}ended with ${code}`;
    appendFileSync(join(this.dir, 'logs', 'commands'), `${new Date().toISOString()} ${report}\n`);
    if (code !== 0) throw new Error(report);
    return out;
  };

  /** Starts a script on the administrator's computer, and leaves it running. */
  async start(name: string, script: string): Promise<void> {
    await this.sh(`(${script}) >> ../../logs/${name} 2>&1 &`);
  }

  /** The shell of root on the virtual machine. */
  readonly machine: Shell = async (script) => this.sh(`ssh ${hostOf(1)} ${shellWord(`${CLI_SETTINGS}\nset -e\n${script}`)}`);

  /**
   * Boots the virtual machine as `hostOf(1)`, and waits until it accepts a login. Root's home has a copy of `deploy`. The machine has one
   * processor, because emulated ones spend much of their time waiting for each other.
   */
  async boot(system: System, memoryMiB: number): Promise<void> {
    system.put('etc/hosts', readFileSync(join(this.home, 'hosts'), 'utf8'));
    system.put('etc/resolv.conf', '');
    system.put('root/.ssh/authorized_keys', readFileSync(join(this.home, 'id.pub'), 'utf8'));
    cpSync(join(this.home, 'deploy'), join(system.root, 'root', 'deploy'), { recursive: true });
    must('mkfs.ext4', ['-q', '-E', 'lazy_itable_init=0', '-d', system.root, this.scratch('disk'), '16G']);
    const kernel = `root=/dev/vda rw quiet console=ttyS0 mitigations=off systemd.hostname=node1 ip=${addressOf(1)}:::255.255.255.0:::off`;
    // In a session of its own, the machine does not share its processor time with the commands that poll it.
    const qemu = [
      `setsid qemu-system-x86_64 ${isEmulated ? '-accel tcg -cpu Westmere' : '-accel kvm -cpu host'} -m ${memoryMiB}`,
      `-nodefaults -display none -no-reboot -serial stdio -append '${kernel}'`,
      `-kernel ${shellWord(`${system.root}/vmlinuz`)} -initrd ${shellWord(`${system.root}/initrd.img`)}`,
      '-drive file=../disk,format=raw,if=virtio,cache=unsafe',
      '-netdev tap,id=lan,ifname=lan,script=no -device virtio-net-pci,netdev=lan,romfile=',
    ];
    await this.start('console', qemu.join(' '));
    await eventually('the machine has booted', async () => this.machine('true'));
    // The machine's clock begins up to two seconds behind, which the status reports. It asks for the time once its shell is ready.
    await this.sh(`
      coproc ssh ${hostOf(1)} 'date > /dev/null; echo; read -r now; date --set "@$now" > /dev/null'
      read -r <&\${COPROC[0]}; date +%s.%N >&\${COPROC[1]}; wait $!`);
  }

  async close(): Promise<void> {
    await this.sh(`timeout 60 ssh ${hostOf(1)} journalctl > ../../logs/journal || true`);
    this.#holder.stdin.end();
    await once(this.#holder, 'exit');
    must('rm', ['-rf', join(this.dir, 'work')]);
  }
}
