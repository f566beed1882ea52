import { isIP } from 'node:net';
import { NotationError } from './units.ts';

/** Parses an IP address, or a network in CIDR notation. */
export function parseNetwork(text: string): string {
  const [, address = '', bits = '1'] = /^([^/%]+)(?:\/([1-9]\d*))?$/.exec(text) ?? [];
  const version = isIP(address);
  if (version === 0 || Number(bits) > (version === 4 ? 32 : 128))
    throw new NotationError('expected an IP address, or a network other than /0, such as 10.0.0.5 or 10.0.0.0/24');
  return text;
}

export function parseHostOrNetwork(text: string): string {
  if (/^[\d.]+$|^[\da-f.:]+\/|:.*:/i.test(text)) return parseNetwork(text);
  if (!/^[\w-]+(?:\.[\w-]+)*$/.test(text)) throw new NotationError('expected a host without scheme or port, an IP address, or a network');
  return text.toLowerCase();
}
