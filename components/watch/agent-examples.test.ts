import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { agentExamplesOf } from './agent-examples.ts';

test.each(Object.entries(agentExamplesOf('shop/prod')))('the guide has the example for %s', (_, code) => {
  expect(readFileSync(new URL('../../docs/guides/connect.md', import.meta.url), 'utf8')).toContain(`\n${code}\n\`\`\`\n`);
});
