import { expect, test } from 'vitest';
import { pipelineFixture } from './testing/pipeline-fixture.ts';

const p = pipelineFixture();

test('a request is edited key by key, and in an editor', async () => {
  await p.start({ 'prod.env': 'a=0\nb=0\nc=0' }, 'review.approvals=2');
  await p.job({ 'prod.env': 'a=1\nb=1\nc=0' });
  await p.ok('bob', 'requests approve shop/prod 1');
  expect(await p.ok('ci', 'requests edit shop/prod 1 d 5 --type number --title Better')).toContain(
    'iteration 2 saved, 1 review voided, automatic publication turned off. Needs 2 approvals.',
  );
  await p.ok('ci', 'requests edit shop/prod 1 a', { env: { EDITOR: 'echo 7 >>' } });
  await p.ok('ci', 'requests edit shop/prod 1 b --drop');
  await p.ok('ci', 'requests edit shop/prod 1 c --delete');
  const refused = ['', 'b', '--drop', 'a 1 --delete', 'a 1 --iteration 1'];
  const codes = await Promise.all(refused.map(async (rest) => (await p.run('ci', `requests edit shop/prod 1 ${rest}`)).code));
  expect(codes).toEqual([2, 2, 2, 2, 4]);
  await p.ok('root', 'requests publish shop/prod 1 --emergency now --iteration 5');
  expect(p.stored()).toEqual(['shop/prod a=17', 'shop/prod b=0', 'shop/prod d=5']);
  expect(p.cli.api.entry('shop/prod', 'd')).toMatchObject({ type: 'number', message: 'Better (#1)' });
});

test('approving an out-of-date request warns, and an update shows what it would overwrite', async () => {
  await p.start({ 'prod.env': 'a=0\nb=0\ngone=0\npassword=zero' });
  await p.job({ 'prod.env': 'a=1\nb=1\npassword=first' });
  expect(await p.ok('ci', 'requests update shop/prod 1')).toContain('already up to date');
  for (const line of ['put shop/prod a 2', 'put shop/prod b 2', 'put shop/prod password second', 'rm shop/prod gone'])
    await p.ok('root', `${line} --emergency now`);
  expect((await p.run('bob', 'requests approve shop/prod 1')).stderr).toMatch(/cannot be published. Out of date: a, b.*requests update/);
  const { code, stderr } = await p.run('ci', 'requests update shop/prod 1');
  expect([code, stderr]).toEqual([1, expect.stringContaining('~ a (text): "2" -> "1"')]);
  expect(stderr).not.toMatch(/first|second/);
  await p.ok('ci', 'requests update shop/prod 1', { terminal: true, typed: ['y'] });
  expect(await p.open()).toMatchObject([{ outOfDate: [], reviews: [], changeCount: 4 }]);
  await p.ok('bob', 'requests approve shop/prod 1 --iteration 2');
  await p.ok('ci', 'requests publish shop/prod 1');
  expect(p.stored()).toEqual(['shop/prod a=1', 'shop/prod b=1', 'shop/prod password=first']);
});

test('without the reveal permission, an outdated restricted value has to be given again', async () => {
  await p.start({ 'prod.env': 'pin=0' }, 'review.approvals=1 restricted=pin');
  await p.job({ 'prod.env': 'pin=1' });
  await p.ok('root', 'put shop/prod pin 2 --emergency now');
  const { code, stderr } = await p.run('ci', 'requests update shop/prod 1 --yes');
  expect([code, stderr]).toEqual([6, expect.stringContaining('requests edit shop/prod 1 pin VALUE --revision 2')]);
  await p.ok('ci', 'requests edit shop/prod 1 pin - --revision 2', { stdin: '1' });
  expect(await p.open()).toMatchObject([{ outOfDate: [] }]);
});

test('a dependency that is typed in a description is added', async () => {
  await p.start({ 'prod.env': 'a=0' });
  await p.job({ 'prod.env': 'a=1' });
  await p.ok('ci', "requests edit shop/prod 1 --description 'Depends-On: shop/prod #9 (iteration 1)'");
  expect(await p.open()).toMatchObject([{ waitsFor: [{ namespace: 'shop/prod', number: 9 }] }]);
});
