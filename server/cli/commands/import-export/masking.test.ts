import { expect, test } from 'vitest';
import { CliFixture } from '../../testing/cli-fixture.ts';

const cli = new CliFixture();
const { confman, write, stored } = cli;

test('plan masks random keys, salts, and values that contain a secret', async () => {
  cli.api.put('shop', 'DB_PASSWORD', 'hidden-unchanged');
  cli.api.put('shop', 'MQ_PASSWORD', 'hidden-before');
  cli.api.put('shop', 'MQ_LOGIN', 'app hidden-before');
  write({
    '.env': [
      'APP_KEY=base64:aGlkZGVuIGluIGEgdGVzdCwgYW5kIG5vIHJlYWwga2V5',
      'RAILS_MASTER_KEY=11111111111111111111111111111111',
      'AUTH_SALT=hidden-salt',
      'DB_PASSWORD=hidden-unchanged',
      'DB_LOGIN=shop/${DB_PASSWORD}',
      'MQ_PASSWORD=hidden-after',
      'MQ_LOGIN=app',
      'SHORT_PASSWORD=hidden',
      'SHORT_LOGIN=app/$SHORT_PASSWORD',
      'COMMAND="connect $SHORT_LOGIN"',
      'PARTITION_KEY=id',
    ].join('\n'),
  });
  for (const output of ['table', 'json']) {
    const { stdout } = await confman(`plan .env -n shop -o ${output}`);
    expect(stdout).not.toMatch(/hidden|aGlk|1111/);
    expect(stdout).toContain('"id"');
  }
});

test('plan masks only the secret fields of a document, unless a policy covers its key', async () => {
  cli.api.put('shop', 'db', 'pool: 5\npassword: hunter1\n', 'yaml');
  write({ 'a.yaml': 'db:\n  pool: 5000\n  password: hunter2\n' });
  expect((await confman('plan a.yaml -n shop')).stdout).toContain(
    '    | -pool: 5\n    | -password: ********\n    | +pool: 5000\n    | +password: ******** (changed)\n',
  );
  const { stdout } = await confman('plan a.yaml -n shop -o json');
  expect(stdout).not.toContain('hunter');
  expect(JSON.parse(stdout)).toMatchObject({ changes: [{ secret: true, masked: { before: 'pool: 5\npassword: ********\n' } }] });
  for (const [policy, label] of [
    ['secret=db', 'yaml'],
    ['secret=!db restricted=db', 'yaml, restricted'],
  ]) {
    expect((await confman(`policy set shop ${policy} --yes`)).code).toBe(0);
    expect((await confman('plan a.yaml -n shop')).stdout).toContain(`  ~ db (${label}): ********\n`);
  }
});

test('promote --create leaves detected secrets alone, and a promotion copies a description where the target has none', async () => {
  await confman('put staging APP_KEY base64:c3RhZ2luZyBoYXMgaXRzIG93biBrZXkgaW4gdGVzdHM=');
  await confman('put staging DB_PASSWORD staging-only');
  await confman('put staging DB_LOGIN shop/staging-only');
  await confman('put staging new 1 --description Copied');
  await confman('put staging pool 10');
  await confman('put prod APP_KEY own');
  await confman('put prod pool 10 --description Own');
  await confman('put staging pool 20 --description Theirs');
  expect((await confman('promote staging qa --create --yes')).stderr).toContain('skipped: APP_KEY, DB_LOGIN, DB_PASSWORD');
  const { stdout } = await confman('promote staging prod new pool --yes');
  expect(stdout).toMatch(/^prod: 2 keys promoted from staging, version \S+\n {2}\+ new .*\n {2}~ pool .*\n$/);
  expect(stored().filter((line) => line.startsWith('prod'))).toEqual(['prod APP_KEY=own', 'prod new=1', 'prod pool=20']);
  expect(JSON.parse((await confman('get prod new -o json')).stdout)).toMatchObject({ description: 'Copied' });
  expect(JSON.parse((await confman('get prod pool -o json')).stdout)).toMatchObject({ description: 'Own' });
});

test('requests show masks the secret fields of a document, and a value that contains a stored secret', async () => {
  cli.api.put('shop', 'db', '{"pool": 5, "password": "hunter1"}', 'json');
  cli.api.put('shop', 'MQ_PASSWORD', 'hunter3');
  write({ 'c/shop/db': '{"pool": 5000, "password": "hunter2"}', 'c/shop/MQ_LOGIN': 'app/hunter3' });
  await confman('apply c --propose --yes');
  expect((await confman('requests show shop 1')).stdout).toContain('+{"pool": 5000, "password": ******** (changed)}');
  for (const output of ['table', 'json']) {
    const { stdout } = await confman(`requests show shop 1 -o ${output}`);
    expect(stdout).toContain('MQ_LOGIN');
    expect(stdout).not.toContain('hunter');
  }
});

test('a saved plan masks what was masked when it was made', async () => {
  write({ '.env': 'PASSWORD=hidden\nLOGIN=app/$PASSWORD\n' });
  await confman('plan .env -n shop --out plan');
  expect((await confman('apply plan')).stdout).toContain('+ LOGIN (text): ********');
});
