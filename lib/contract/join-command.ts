import type { AddMemberRequest } from './schemas/cluster.ts';

/**
 * Returns the command that starts a newly added node on a machine where it can listen on its advertised address. Settings that the other
 * nodes have, such as a file or certificates, have to be added.
 *
 * @param memberUrl base URL of a node that is a member
 * @param program name of the Confman executable on that machine
 * @param peerTls whether the members use mTLS, which is independent of TLS on the public port
 * @param hasKeyFile whether the members have encryption keys
 */
export function joinCommand(
  { id, peer, url }: Pick<AddMemberRequest, 'id' | 'peer' | 'url'>,
  memberUrl: string,
  program: string,
  peerTls = false,
  hasKeyFile = false,
): string {
  const { host, hostname, port, protocol } = new URL(url);
  const listen = port === '' ? `${hostname}:${protocol === 'https:' ? 443 : 80}` : host;
  const tlsFlags = protocol === 'https:' ? ' --tls-cert FILE --tls-key FILE' : '';
  const peerTlsFlags = peerTls ? ' --peer-tls-cert FILE --peer-tls-key FILE --peer-tls-ca FILE' : '';
  const keyFileFlag = hasKeyFile ? ' --encryption-key-file FILE' : '';
  return `${program} node --id ${id} --data DIR --listen ${listen} --peer-listen ${peer}${tlsFlags}${peerTlsFlags}${keyFileFlag} --join ${memberUrl}`;
}
