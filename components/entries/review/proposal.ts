import type { Edit } from '../../../lib/changes/edit.ts';
import type { UndoTarget } from '../../../lib/contract/schemas/undo.ts';
import type { ConsoleApi } from '../../shell/queries/console-api.ts';
import type { Relocation } from './lost-rules.ts';

/** A change that waits for its review. */
export interface Proposal {
  readonly edits: readonly Edit[];
  /** For `openReview`: the server plans the edits that undo this, and `edits` is empty. */
  readonly undo?: UndoTarget | undefined;
  readonly title?: string | undefined;
  readonly lead?: string | undefined;
  /** Default message. */
  readonly message?: string | undefined;
  /** Label of the button that saves. */
  readonly submit?: string | undefined;
  /** Title of the toast after the save. */
  readonly done?: string | undefined;
  /** Whether the change can be saved; by default, if it has edits. */
  readonly ready?: boolean | undefined;
  /** Whether a read may still change `ready`. An early Enter waits for it. */
  readonly isChecking?: boolean | undefined;
  /** Whether the edits depend on each other, as in a rename. None of them can then be skipped or saved over a concurrent change. */
  readonly indivisible?: boolean | undefined;
  /** Whether the visibility of new keys is already decided, so that the review suggests no restriction, and warns only of exempt keys. */
  readonly hasVisibility?: boolean | undefined;
  /** For a promotion: whether an edit changes the secret fields of a document, which the user has to confirm. */
  readonly changesSecrets?: ((edit: Edit) => boolean) | undefined;
  /** For a rename, move or copy. The review names the rules that are lost. */
  readonly relocation?: Relocation | undefined;
  /** Namespace that `finish` deletes. */
  readonly deletes?: string | undefined;
  /** false if undoing the edits would not undo the whole change. */
  readonly undoable?: boolean | undefined;
  /** Idempotent steps before and after the edits. `report` takes a sentence for each that is done. Writes through `api` join the change. */
  readonly prepare?: ((report: (done: string) => void, api: ConsoleApi, message: string) => Promise<void>) | undefined;
  readonly finish?: ((api: ConsoleApi) => Promise<void>) | undefined;
  /** Called for edits that are saved or skipped, even if others fail later. */
  readonly onSettled?: ((edits: readonly Edit[]) => void) | undefined;
  readonly onDone?: (() => void) | undefined;
}

let host: ((proposal: Proposal) => void) | null = null;

/** Opens the review dialog from anywhere, such as a toast that has outlived its page. */
export function openReview(proposal: Proposal): void {
  host?.(proposal);
}

export function listenToReviews(listener: (proposal: Proposal) => void): () => void {
  host = listener;
  return () => {
    host = null;
  };
}
