/** Replaces the passwords in URLs, such as `https://user:password@host` or `?password=`, so that a message can show the rest. */
export function hidePasswords(text: string): string {
  return text.replaceAll(/([^\s/:@]*:)(?!\/\/)\S*@/g, '$1***@').replaceAll(/([?&]\w*password=)[^&\s]*/gi, '$1***');
}
