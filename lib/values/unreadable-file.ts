/** Recognizes files that stand in for configuration, because a step of a pipeline has not run. Their content would replace real values. */
import type { Entry } from '../contract/model.ts';

const LFS_POINTER = 'version https://git-lfs.github.com/spec/';
const ENCRYPTION_MARKS: readonly (readonly [tool: string, ...marks: RegExp[]])[] = [
  ['SOPS', /\b(?:sops_)?mac"?\s*[:=]\s*["']?ENC\[AES256_GCM,/],
  ['dotenvx', /^(?:export )?DOTENV_PUBLIC_KEY\w*=/m, /^(?:export )?\w+=["']?encrypted:/m],
  ['Ansible Vault', /^\$ANSIBLE_VAULT;/],
  ['age', /^-----BEGIN AGE ENCRYPTED FILE-----/],
  ['OpenPGP', /^-----BEGIN PGP MESSAGE-----/],
];

/** Returns why a file is not the configuration itself; null if it is. */
export function unreadableReason(text: string): string | null {
  if (text.startsWith(LFS_POINTER)) return 'it is only a pointer of Git LFS: run "git lfs pull" first';
  const [tool] = ENCRYPTION_MARKS.find(([, ...marks]) => marks.every((mark) => mark.test(text))) ?? [];
  return tool === undefined ? null : `it is still encrypted with ${tool}: decrypt it first, or store it as it is with "confman put"`;
}

/**
 * Like `unreadableReason`, for a file that is imported over an entry. An entry that holds an encrypted file already does so on purpose, and
 * so may a new one.
 *
 * @param isStrict whether an encrypted file is refused for a new entry too, as a pointer always is
 */
export function unreadableImportReason(before: Pick<Entry, 'value'> | null, text: string, isStrict = false): string | null {
  return (before === null ? isStrict || text.startsWith(LFS_POINTER) : unreadableReason(before.value ?? '') === null)
    ? unreadableReason(text)
    : null;
}
