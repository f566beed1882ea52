/**
 * Follows the manual's steps for systemd in a virtual machine: `npm run test:vm -- systemd`. The machine runs n1. The other two nodes
 * run outside it, by the manual's command for a node without systemd. Each test continues where the one before it has ended.
 */
import { copyFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { COMMAND_LEVEL_MAX } from '../../../lib/contract/command-levels.ts';
import type { ClusterStatus } from '../../../lib/contract/schemas/cluster.ts';
import { ensureNode } from '../../../scripts/nodes.mjs';
import { makePackages } from '../../../scripts/package.mjs';
import { PREVIOUS_COMMIT } from '../../cluster/builds.ts';
import { InstallDirectory } from '../install-directory.ts';
import { putNode, putNpm } from './base-image.ts';
import { addressOf, eventually, hostOf, Lab, NODE_SETTINGS, type Shell } from './vm/lab.ts';
import { blocksOf, printedIn } from './vm/printed.ts';
import { cached, System } from './vm/system.ts';

const [NODES, OTHERS] = [
  [1, 2, 3],
  [2, 3],
];
/** Folder of the installed package, below npm's prefix. */
const PACKAGE = 'lib/node_modules/@confman/confman';
/** The prefix at which this release waits for the upgrade. */
const CURRENT = '/opt/current';
const HEALTHY = 'is healthy; tolerates 1 node failure';
const cluster = printedIn('operating/cluster.md', 'A cluster on three machines');
const upgrade = printedIn('operating/upgrades.md', 'Rolling upgrade');
const restore = printedIn('operating/backup.md', 'Restore a backup');

let lab: Lab;
let current = '';

/** Rewrites a command that the manual prints for another node. */
const forNode = (number: number, script: string): string => script.replaceAll(/\b(n|node)[12]\b/g, `$1${number}`);
const status = async () => JSON.parse(await lab.sh('confman status --output json')) as ClusterStatus;

async function greetings(): Promise<readonly string[]> {
  return Promise.all(
    NODES.map(async (number) => lab.sh(`confman get shop/prod greeting --context prod --endpoint https://${hostOf(number)}:8443`)),
  );
}

async function startOther(number: number, flags = ''): Promise<void> {
  const settings = Object.entries(NODE_SETTINGS).map(([name, value]) => `${name}=${value}`);
  const node = `${forNode(number, cluster('confman node'))} --listen ${addressOf(number)}:8443 --peer-listen ${addressOf(number)}:8444`;
  await lab.start(`n${number}`, `echo $BASHPID > n${number}.pid; exec env ${settings.join(' ')} ${node} --no-web ${flags}`);
}

async function stopOther(number: number): Promise<void> {
  await lab.sh(`kill $(cat n${number}.pid); tail --pid $(cat n${number}.pid) --follow /dev/null`);
}

async function untilHealthy(): Promise<void> {
  for (const number of NODES)
    await eventually(`n${number} is ready`, async () =>
      lab.sh(`curl -fsS --cacert prod/ca.pem https://${hostOf(number)}:8443/health/ready`),
    );
  await eventually('the cluster is healthy', async () => (await lab.sh('confman status --check')).includes(HEALTHY));
}

async function restartOthers(flags: string): Promise<void> {
  for (const number of OTHERS) {
    await stopOther(number);
    await startOther(number, flags);
    await untilHealthy();
  }
}

/** systemd restarts a node that has crashed, which would hide the crash. */
async function expectNoCrash(): Promise<void> {
  const journal = await lab.machine('journalctl --unit confman --identifier systemd');
  expect(journal).toContain('Started confman.service');
  expect(journal).not.toMatch(/Main process exited|Failed with result/);
}

async function installCluster(): Promise<void> {
  await lab.sh(`${cluster('confman init-cluster')}\n${cluster('scp ')}\ncp -rp prod/nodes/n[23] .`);
  await lab.machine(blocksOf('operating/deployment.md', 'systemd').join('\n'));
  for (const number of OTHERS) await startOther(number);
  await eventually('the sign-in succeeds', async () => lab.sh(cluster('confman login')));
  await untilHealthy();
  await lab.machine('rm -r n1');
  await lab.sh('confman put shop/prod greeting hello');
}

async function packPrevious(node: string, target: string): Promise<void> {
  const directory = new InstallDirectory(node);
  try {
    copyFileSync(await directory.pack(`${directory.clone('clone')}#${PREVIOUS_COMMIT}`), target);
  } finally {
    directory.remove();
  }
}

beforeAll(async () => {
  const node = realpathSync((await ensureNode(24))!);
  lab = await Lab.open('systemd', [dirname(node)]);
  const system = await System.create(lab.scratch('root'));
  putNode(system.root, node);
  putNpm(system.root);
  copyFileSync((await makePackages(lab.scratch('packages'))).product, join(system.root, 'tmp', 'current.tgz'));
  copyFileSync(
    await cached(`release-${PREVIOUS_COMMIT}.tgz`, async (path) => packPrevious(node, path)),
    join(system.root, 'tmp', 'previous.tgz'),
  );
  // The machine reaches no registry, so npm installs both releases before it boots.
  system.run(`npm install -g --prefix /usr/local /tmp/previous.tgz; npm install -g --prefix ${CURRENT} /tmp/current.tgz`);
  current = join(system.root, CURRENT, PACKAGE);
  const settings = Object.entries(NODE_SETTINGS).map(([name, value]) => `Environment=${name}=${value}\n`);
  system.put('etc/systemd/system/confman.service.d/time-limits.conf', `[Service]\n${settings.join('')}`);
  lab.install(join(system.root, 'usr/local', PACKAGE));
  for (const number of OTHERS) await lab.sh(`ip address add ${addressOf(number)}/24 dev lan`);
  await lab.boot(system, 2048);
});
afterAll(async () => lab.close());

test('upgrades the previous release, and finalizes only on request', async () => {
  await installCluster();
  const before = await status();
  const asAdmin: Shell = async (script) => lab.machine(`${upgrade('export ')}\n${script}`);
  await asAdmin(upgrade('confman backup'));
  await lab.machine(`systemctl edit --stdin confman <<EOF\n${upgrade('[Service]')}\nEOF`);
  await asAdmin(
    upgrade('systemctl stop').replace(
      /^npm install -g .*/m,
      `mv /usr/local/${PACKAGE} /opt/previous\nmv ${CURRENT}/${PACKAGE} /usr/local/${PACKAGE}\nmv ${CURRENT}/bin/confman /usr/local/bin/`,
    ),
  );
  await untilHealthy();
  await eventually('both checks pass', async () => asAdmin(upgrade('/health/ready')));
  lab.install(current);
  // Only the setting of n1 defers the finalizing.
  await restartOthers('');
  const after = await status();
  expect(after.cluster).toMatchObject({ id: before.cluster.id, level: before.cluster.level });
  expect(after.nodes[0]!.build).not.toBe(before.nodes[0]!.build);
  expect(new Set(after.nodes.map(({ build }) => build)).size).toBe(1);
  await asAdmin(`${upgrade('finalize-upgrade')} --yes`);
  await eventually('the upgrade is finalized', async () => (await status()).cluster.level === COMMAND_LEVEL_MAX);
  expect(await greetings()).toEqual(['hello', 'hello', 'hello']);
  await expectNoCrash();
});

test('installs this release from the folders of init-cluster, and serves the console', async () => {
  await lab.machine(`
    systemctl disable --now confman
    rm -r /etc/confman /var/lib/confman /etc/systemd/system/confman.service /etc/systemd/system/confman.service.d/override.conf
    systemctl daemon-reload
    userdel confman`);
  await Promise.all(OTHERS.map(stopOther));
  await lab.sh('rm -rf prod n2 n3 .config .local');
  await installCluster();
  expect(await greetings()).toEqual(['hello', 'hello', 'hello']);
  // The console starts after the node is ready.
  const page = await eventually('the console responds', async () => lab.sh(`curl -fsSL --cacert prod/ca.pem https://${hostOf(1)}:8443/`));
  expect(page).toContain('Sign in');
  expect(await lab.machine('systemctl is-enabled confman')).toBe('enabled\n');
});

test("turns on encryption, after which none of the node's files has a value", async () => {
  const filesWithValue = async () => lab.machine('grep -rl a-value-to-look-for /var/lib/confman || test $? = 1');
  await lab.sh('confman put shop/prod marker a-value-to-look-for');
  await eventually('the node has stored the value', async () => (await filesWithValue()) !== '');
  const [id = ''] = (await lab.sh(`confman encryption keygen encryption-keys\nscp encryption-keys ${hostOf(1)}:`)).split('\n');
  await lab.machine(blocksOf('operating/deployment.md', 'Encryption at rest').join('\n'));
  await untilHealthy();
  await restartOthers('--encryption-key-file encryption-keys');
  const enable = printedIn('guides/encryption.md', 'Enable encryption');
  await lab.sh(`${enable('activate').replace(/\w+$/, id)} --yes\n${enable('--wait')}`);
  expect(await filesWithValue()).toBe('');
});

test('takes a backup on request, and another when the timer elapses', async () => {
  const scheduled = printedIn('operating/backup.md', 'Scheduled backups');
  const backups = async () => (await lab.machine('ls /var/lib/confman-backups/')).match(/\.confman-backup$/gm)?.length ?? 0;
  await lab.sh(`${scheduled('keys create')}\nscp -p backup-key ${hostOf(1)}:/etc/confman/`);
  await lab.machine(`cat > /etc/confman/backup.yaml <<EOF\n${scheduled('endpoint:')}\nEOF\n${scheduled('systemctl enable')}`);
  const first = await backups();
  expect(first).toBeGreaterThan(0);
  await lab.sh('confman put shop/prod greeting saved');
  // A persistent timer makes up for a run that it has missed.
  await lab.machine(`
    systemctl stop confman-backup.timer
    touch --date yesterday /var/lib/systemd/timers/stamp-confman-backup.timer
    printf '[Timer]\\nRandomizedDelaySec=0\\n' | systemctl edit --stdin confman-backup.timer
    systemctl start confman-backup.timer`);
  await eventually('the timer has taken a backup', async () => (await backups()) > first);
});

test('restores the encrypted backup, and the other nodes join', async () => {
  await lab.machine(
    'cp "$(ls /var/lib/confman-backups/*.confman-backup | tail -n 1)" confman.backup; confman verify-backup confman.backup',
  );
  await lab.sh('confman put shop/prod greeting lost');
  const before = (await status()).cluster;
  await lab.machine(restore('systemctl stop'));
  await Promise.all(OTHERS.map(stopOther));
  await lab.sh('rm -r n2/data n3/data');
  await lab.machine(`${restore('restore-backup')}\nsystemctl start confman`);
  const asAdmin: Shell = async (script) => lab.machine(`${restore('export ')}\n${script}`);
  const isVoter = async (number: number) => (await status()).groups[0]!.members.some(({ node, voter }) => node === `n${number}` && voter);
  await eventually('n1 serves', async () => isVoter(1));
  for (const number of OTHERS) {
    await asAdmin(forNode(number, restore('members add')));
    await startOther(number, '--encryption-key-file encryption-keys');
    await eventually(`n${number} is a voter`, async () => isVoter(number));
  }
  await untilHealthy();
  await eventually('the check passes', async () => (await asAdmin(restore('status --check'))).includes(HEALTHY));
  const after = (await status()).cluster;
  expect(after.id).toBe(before.id);
  expect(after.lineage).not.toBe(before.lineage);
  expect(await greetings()).toEqual(['saved', 'saved', 'saved']);
  await expectNoCrash();
});
