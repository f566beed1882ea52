/** Finds the promoted documents that need a confirmation of their own. It imports the YAML parser, so browsers load it lazily. */
import type { Secrecy } from '../contract/secrets.ts';
import { changesSecretField } from '../values/mask-fields.ts';
import type { Content, Edit } from './edit.ts';

/** Whether a value may hold settings beside a secret, unlike a password, a URL or a PEM key. */
function isDocument(content: Content | null): boolean {
  if (content === null) return false;
  const isStructured = content.type === 'json' || content.type === 'yaml';
  if (content.restricted === true) return isStructured;
  const text = content.value.trim();
  if (text.startsWith('-----BEGIN')) return false;
  const isXml = text.startsWith('<') && text.endsWith('>') && /<\/|\/>/.test(text);
  return isXml || text.includes('\n') || (isStructured ? /^(?:[{[]|- )|: / : /^\{ ?"/).test(text);
}

/**
 * Whether an edit adds, removes or changes a secret field of a document. If the document is masked as a whole, any field may be a secret,
 * and the user cannot see which ones differ. The deletion of a key copies nothing.
 */
export function changesSecrets({ before, after }: Pick<Edit, 'before' | 'after'>, secrecy: Secrecy): boolean {
  if (secrecy === 'none' || after === null || !(isDocument(before) || isDocument(after))) return false;
  if (secrecy === 'fields' && before?.restricted !== true) return changesSecretField(before, after);
  return before?.restricted === true || after.restricted === true || before?.value !== after.value;
}
