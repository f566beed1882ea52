import { parsePostgresUrl, PASSWORD_IN_URL } from './postgres-url.ts';
import { NotationError } from './units.ts';

/** Parses the setting `log`. A comma separates URLs only before a scheme, because one PostgreSQL URL may list several hosts. */
export function parseLogUrls(text: string): readonly string[] {
  const urls = text.split(/,(?=\s*(?:[a-z]+:\/\/|$))/i).map((url) => url.trim());
  for (const url of urls) {
    if (/^postgres(?:ql)?:/i.test(url)) parsePostgresUrl(url, {});
    else validateEtcdUrl(url);
  }
  return urls;
}

function validateEtcdUrl(url: string): void {
  if (!URL.canParse(url) || !/^etcds?:[^,]*$/.test(url))
    throw new NotationError('expected postgres://user@host:port/database, etcd://host:port, or etcds://host:port with TLS');
  const { password, searchParams } = new URL(url);
  if (password !== '' || searchParams.has('password')) throw new NotationError(PASSWORD_IN_URL);
}
