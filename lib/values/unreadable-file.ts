/** Recognizes files that stand in for configuration, because a step of a pipeline has not run. Their content would replace real values. */

const LFS_POINTER = 'version https://git-lfs.github.com/spec/';
const SOPS_MAC = /\b(?:sops_)?mac"?\s*[:=]\s*["']?ENC\[AES256_GCM,/;
const ENCRYPTION_MARKS: readonly (readonly [tool: string, ...marks: RegExp[]])[] = [
  ['SOPS', SOPS_MAC],
  ['dotenvx', /^(?:export )?DOTENV_PUBLIC_KEY\w*=/m, /^(?:export )?\w+=["']?encrypted:/m],
  ['Ansible Vault', /^\$ANSIBLE_VAULT;/],
  ['age', /^-----BEGIN AGE ENCRYPTED FILE-----/],
  ['OpenPGP', /^-----BEGIN PGP MESSAGE-----/],
];
/** Single values, also inside a document, but not in a line that is a comment. Jasypt's `ENC(…)` is for the program to decrypt. */
const VALUE_MARKS: typeof ENCRYPTION_MARKS = [
  ['SOPS', /ENC\[AES256_GCM,data:/],
  ['dotenvx', /^encrypted:[\w+/]{64}/],
  ['Ansible Vault', /\$ANSIBLE_VAULT;\d/],
  ['age', /-----BEGIN AGE ENCRYPTED FILE-----/],
  ['OpenPGP', /-----BEGIN PGP MESSAGE-----/],
  ['Spring Cloud Config', /(?:^|["'=:-] {0,32})\{cipher\}[\w{+/]/],
];

function toolOf(tools: typeof ENCRYPTION_MARKS, text: string): string | null {
  return tools.find(([, ...marks]) => marks.every((mark) => mark.test(text)))?.[0] ?? null;
}

/** Whether a text has the checksum that SOPS adds to a file. */
export function isSopsFile(text: string): boolean {
  return SOPS_MAC.test(text);
}

/** Returns the tool with which a value, or a part of it, is encrypted. */
export function encryptionOf(value: string): string | null {
  return toolOf(ENCRYPTION_MARKS, value) ?? toolOf(VALUE_MARKS, value.replaceAll(/^[ \t]*#.*/gm, ''));
}

/** Returns why a file is not the configuration itself; null if it is. */
export function unreadableReason(text: string): string | null {
  const tool = toolOf(ENCRYPTION_MARKS, text);
  return tool === null
    ? pointerReason(text)
    : `it is still encrypted with ${tool}: decrypt it first, or store it as it is with "confman put"`;
}

/** @param before the value that the file replaces. If that is a pointer too, it is one on purpose */
export function pointerReason(text: string, before = ''): string | null {
  return text.startsWith(LFS_POINTER) && !before.startsWith(LFS_POINTER)
    ? 'it is only a pointer of Git LFS: run "git lfs pull" first'
    : null;
}
