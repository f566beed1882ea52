import { paths } from '../../components/shell/paths.ts';
import { expect, test } from '../support/fixtures.ts';
import { expectNothingMoved } from '../support/appearance.ts';

test('an operation of the reference loads without a jump', async ({ as }) => {
  const page = await as('editor', { at: `${paths.reference}?op=putEntry` });
  await expect(page.getByText(/^curl -i/)).toBeVisible();
  await expectNothingMoved(page);
});
