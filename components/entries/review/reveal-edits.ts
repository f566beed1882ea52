import type { Edit } from '../../../lib/changes/edit.ts';
import type { CoreClient } from '../../../lib/client/core-client.ts';

/** Fetches the restricted values that edits copy. It runs before the first write, so that nothing is saved without the permission. */
export async function revealEdits({ config }: CoreClient, edits: readonly Edit[]): Promise<readonly Edit[]> {
  const revealed: Edit[] = [];
  for (const edit of edits) {
    if (edit.after?.restricted !== true) {
      revealed.push(edit);
      continue;
    }
    const { source, type } = edit.after;
    const value = source === undefined ? null : (await config.getRevision(source.namespace, source.key, source.revision)).data.value;
    if (value === null) throw new Error(`The value of ${edit.key} is restricted: replace it on its own page.`);
    revealed.push({ ...edit, secret: true, after: { value, type } });
  }
  return revealed;
}
