/** Decides where a node may send requests whose URL a user has chosen (SSRF protection). `allow` is the setting `webhook-allow`. */
import { BlockList, isIP } from 'node:net';

/** Special-purpose ranges, multicast, and the platform address of Azure. */
const SPECIAL_V4 = `0.0.0.0/8 10.0.0.0/8 100.64.0.0/10 127.0.0.0/8 168.63.129.16/32 169.254.0.0/16 172.16.0.0/12 192.0.0.0/24 192.0.2.0/24
  192.88.99.0/24 192.168.0.0/16 198.18.0.0/15 198.51.100.0/24 203.0.113.0/24 224.0.0.0/3`.split(/\s+/);
/** Protocol assignments with Teredo, documentation, and 6to4. */
const SPECIAL_V6 = ['2001::/23', '2001:db8::/32', '2002::/16', '3fff::/20'];

/** Whether an address is in one of the networks. IPv4 networks include their IPv4-mapped and NAT64 forms. Host names are skipped. */
function isIn(networks: readonly string[], address: string): boolean {
  const list = new BlockList();
  for (const network of networks) {
    const [base = '', bits] = network.split('/');
    if (isIP(base) === 6) list.addSubnet(base, Number(bits ?? 128), 'ipv6');
    if (isIP(base) !== 4) continue;
    list.addSubnet(base, Number(bits ?? 32), 'ipv4');
    list.addSubnet(`64:ff9b::${base}`, 96 + Number(bits ?? 32), 'ipv6');
  }
  return list.check(address, isIP(address) === 6 ? 'ipv6' : 'ipv4');
}

function isPublic(address: string): boolean {
  const isIsatap = /:5efe:(?:[\da-f]+:[\da-f]+|[\d.]{7,})$/i.test(address);
  return isIn(['0.0.0.0/0', '2000::/3'], address) && !isIn([...SPECIAL_V4, ...SPECIAL_V6], address) && !isIsatap;
}

export function hostOf({ hostname }: URL): string {
  return hostname.replaceAll(/^\[|\]$/g, '');
}

/**
 * Why a URL must not be reached at one of its addresses; null if it may.
 *
 * @param listedOnly whether public addresses have to be in `allow` too
 */
export function addressErrorOf(url: URL, address: string, allow: readonly string[], listedOnly = false): string | null {
  if (allow.includes(hostOf(url)) || isIn(allow, address)) return null;
  if (listedOnly) return `${url.hostname} is not in the setting webhook-allow`;
  if (url.protocol !== 'https:') return `use https, or add ${url.hostname} to the setting webhook-allow`;
  return isPublic(address) ? null : `${url.hostname} is not a public address: add it to the setting webhook-allow`;
}

/** What is wrong with a URL, as far as that shows without DNS; null if nothing. Never contains more of the URL than its host. */
export function urlErrorOf(text: string, allow: readonly string[], listedOnly = false): string | null {
  if (!URL.canParse(text) || !/^https?:$/.test(new URL(text).protocol)) return 'expected a URL such as https://example.com/hook';
  const url = new URL(text);
  const host = hostOf(url);
  const mayResolveWell = (url.protocol === 'https:' && !listedOnly) || allow.some((entry) => isIP(entry.split('/')[0] ?? '') !== 0);
  return isIP(host) === 0 && mayResolveWell ? null : addressErrorOf(url, host, allow, listedOnly);
}
