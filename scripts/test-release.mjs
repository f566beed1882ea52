// `npm run test:release`, and with `--vm` `npm run test:vm`: the checks of docs/internals/release-checks.md.

import { checkNode, ensureInstalled, ROOT, SetupError } from './install.mjs';
import { ensureNode, OTHER_LINES } from './nodes.mjs';
import { PARSERS } from './parsers.mjs';
import { runRelease } from './release-runner.mjs';
import { ETCD, POSTGRES } from './stores.mjs';
import { ACTIONLINT, SHELLCHECK } from './test-workflows.mjs';
import { ensureTool, hasCommands, succeeds } from './tools.mjs';

/** @typedef {import('./release-runner.mjs').Prerequisite} Prerequisite */

/** @type {(...names: string[]) => Prerequisite[]} */
const commands = (...names) => names.map((title) => ({ title, isMet: () => hasCommands(title) }));
/** A program that is installed in the checkout if it is missing. @type {(wanted: import('./tools.mjs').Tool) => Prerequisite} */
const tool = (wanted) => ({ title: wanted.title, isMet: async () => (await ensureTool(wanted)) !== null });
/** @type {(line: import('./nodes.mjs').Line) => Prerequisite} */
const node = (line) => ({ title: `Node.js ${line}`, isMet: async () => (await ensureNode(line)) !== null });
/** @type {(title: string, program: string, ...args: string[]) => Prerequisite} */
const probe = (title, program, ...args) => ({ title, isMet: async () => succeeds(program, args, { cwd: ROOT, isQuiet: true }) });

const [postgres, etcd] = [tool(POSTGRES), tool(ETCD)];
const linux = { title: 'Linux', isMet: () => process.platform === 'linux' };
const root = { title: 'root', isMet: () => process.getuid?.() === 0 };
const userNamespaces = probe('user namespaces', 'unshare', '--map-root-user', '--mount', 'true');
const pythonConsul = probe('python3-consul', '/usr/bin/python3', '-c', 'import consul');
const x64 = { title: 'an x64 processor', isMet: () => process.arch === 'x64' };
const virtualMachines = [linux, x64, root, ...commands('qemu-system-x86_64', 'debootstrap', 'mkfs.ext4', 'ip', 'ssh', 'curl')];

// The seeds lie beyond those of the suites. They are fixed, so that a new commit does not escape one that fails.
const SIM = 'npm run sim -- --from 100001';
const FAULTS = 'npm run faults -- --from 101 --runs 10';
const TRIALS = 'npx vitest run --project trials';

/** @type {readonly import('./release-runner.mjs').Check[]} */
const CHECKS = [
  { name: 'sim', command: `${SIM} --seeds 1000` },
  { name: 'sim-groups', command: `${SIM} --seeds 200 --groups 2` },
  { name: 'sim-moves', command: `${SIM} --seeds 50 --moves` },
  { name: 'sim-members', command: `${SIM} --seeds 200 --members` },
  { name: 'sim-read-replicas', command: `${SIM} --seeds 200 --read-replicas` },
  { name: 'sim-log-honest', command: `${SIM} --seeds 200 --external-log honest` },
  { name: 'sim-log-losses', command: `${SIM} --seeds 200 --external-log losses` },
  { name: 'sim-log-moves', command: `${SIM} --seeds 200 --external-log moves` },
  { name: 'sim-log-wrong-states', command: `${SIM} --seeds 200 --external-log wrong-states` },
  { name: 'sim-log-replaced', command: `${SIM} --seeds 200 --external-log replaced` },
  { name: 'sim-rollouts', command: `${SIM} --seeds 500 --rollouts` },
  { name: 'sim-holds', command: 'npm run sim -- --from 10100001 --seeds 200 --rollouts' },
  { name: 'sim-metrics', command: 'npm run sim -- --from 30100001 --seeds 200 --rollouts' },
  { name: 'faults-raft', command: FAULTS },
  { name: 'faults-read-replicas', command: `${FAULTS} --read-replicas 1` },
  { name: 'faults-postgres', command: `${FAULTS} --standby synchronous`, needs: [postgres] },
  { name: 'faults-postgres-async', command: `${FAULTS} --standby asynchronous`, needs: [postgres] },
  { name: 'faults-etcd', command: `${FAULTS} --standby etcd`, needs: [etcd] },
  // Shorter runs miss the write that is acknowledged without a quorum.
  { name: 'faults-mistakes', command: 'npm run faults -- --mistakes --seconds 12' },
  {
    name: 'seeds',
    command:
      'CONFMAN_SEED_DATE=2027-01-01 npx vitest run --project sim --project simulated --project unit --project cli --project components',
    needs: [postgres, etcd, ...Object.values(PARSERS).map(tool)],
  },
  { name: 'firefox', command: 'CONFMAN_FIREFOX=firefox-esr npx playwright test', needs: commands('firefox-esr') },
  {
    name: 'nodes',
    command: 'node scripts/test-nodes.mjs',
    needs: [postgres, etcd, ...OTHER_LINES.map(node), ...Object.values(PARSERS).map(tool)],
  },
  { name: 'stores', command: 'node scripts/test-stores.mjs', needs: commands('micromamba', 'apt-get', 'dpkg-deb') },
  { name: 'postgres-moves', command: `${TRIALS} postgres-moves`, needs: [postgres, ...commands('micromamba')] },
  { name: 'etcd-restore', command: `${TRIALS} etcd-restore`, needs: [etcd] },
  { name: 'install', command: `${TRIALS} install`, needs: [node(24)] },
  { name: 'upgrade', command: `${TRIALS} upgrade` },
  { name: 'image', command: `${TRIALS} image`, needs: [root, ...commands('buildah', 'debootstrap')] },
  { name: 'kubernetes', command: `${TRIALS} kubernetes`, needs: [postgres, etcd, ...commands('micromamba')] },
  {
    name: 'agent',
    command: `${TRIALS} agent`,
    needs: [root, pythonConsul, ...commands('micromamba', 'java', 'curl', 'patchelf', 'tini', 'musl-gcc')],
  },
  { name: 'tools', command: `${TRIALS} tools`, needs: [postgres, userNamespaces, ...commands('micromamba')] },
  { name: 'opentofu', command: `${TRIALS} opentofu`, needs: commands('micromamba') },
  { name: 'sso', command: `${TRIALS} sso`, needs: commands('apt-get', 'dpkg-deb') },
  { name: 'proxies', command: `${TRIALS} proxies`, needs: commands('apt-get', 'dpkg-deb', 'openssl') },
  { name: 'workflows', command: 'node scripts/test-workflows.mjs', needs: [tool(ACTIONLINT), tool(SHELLCHECK)] },
  { name: 'soak-raft', command: 'npm run soak -- raft', needs: [linux] },
  { name: 'soak-postgres', command: 'npm run soak -- postgres', needs: [linux, postgres] },
  { name: 'soak-etcd', command: 'npm run soak -- etcd', needs: [linux, etcd] },
];

/** The checks in virtual machines. Each of their tests builds on the one before it. @type {typeof CHECKS} */
const VM_CHECKS = [
  { name: 'systemd', command: `${TRIALS} --bail 1 systemd`, needs: [...virtualMachines, node(24)] },
  { name: 'kubelet', command: `${TRIALS} --bail 1 kubelet`, needs: [...virtualMachines, etcd, ...commands('buildah', 'micromamba')] },
];

try {
  checkNode();
  const isVm = process.argv[2] === '--vm';
  const [checks, script] = isVm ? [VM_CHECKS, 'test:vm'] : [CHECKS, 'test:release'];
  const args = process.argv.slice(isVm ? 3 : 2);
  process.exitCode = await runRelease(checks, { root: ROOT, script, args, prepare: ensureInstalled });
} catch (error) {
  if (!(error instanceof SetupError)) throw error;
  console.error(error.message);
  process.exitCode = 2;
}
