import { test } from 'vitest';
import { archivesOf, Thawed } from './thawed.ts';

test.each(archivesOf('plain', 'encrypted'))('the $kind backup of $release is restored', async (archive) => {
  const thawed = await Thawed.from(archive, 'backup');
  thawed.node.start();
  await thawed.expectWhole();
});
