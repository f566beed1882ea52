import { afterAll, expect, test } from 'vitest';
import { createProgram } from './program.ts';
import { captureIo, TestWorkspace } from './testing/test-io.ts';

const workspace = new TestWorkspace();
afterAll(() => workspace.remove());
const groups = createProgram(captureIo('.', {}).io, { exitCode: 0 }).commands.filter(({ commands }) => commands.length > 0);

test.each(groups.map((group) => group.name()))('%s names a subcommand that it does not have', async (group) => {
  for (const rest of [['shop/prod'], ['shop/prod', '1', '--yes']]) {
    const { code, stderr } = await workspace.run([group, 'frob', ...rest]);
    expect([code, stderr]).toEqual([2, expect.stringContaining("unknown command 'frob'")]);
  }
});

test.each([
  ['requests aprove shop/prod 1', 'Did you mean approve?'],
  ['members frob', "unknown command 'frob'"],
  ['requests list shop/prod 1', "too many arguments for 'list'"],
  ['requests shop/prod --frob 1', "unknown option '--frob'"],
])('%s says %s', async (line, message) => {
  expect((await workspace.run(line.split(' '))).stderr).toContain(message);
});
