/** Time zone in which times are shown: the user's own, or UTC. */
export type ZoneChoice = 'local' | 'utc';

export interface TimeZone {
  readonly choice: ZoneChoice;
  /** IANA name of the zone, such as `Europe/Berlin`. For `local`, it is the one that the browser has reported last. */
  readonly zone: string;
}

/** Time zone until the browser has reported its own. */
export const defaultZone: TimeZone = { choice: 'local', zone: 'UTC' };

/** Cookie with the choice, so that the server renders the same times as the browser. */
export const ZONE_COOKIE = 'confman_zone';

export function encodeZone({ choice, zone }: TimeZone): string {
  return encodeURIComponent(`${choice}~${zone}`);
}

/** Reads the time zone from the value of the cookie; returns the default if it is invalid. */
export function decodeZone(value: string | undefined): TimeZone {
  if (value === undefined) return defaultZone;
  try {
    const [choice, zone = ''] = decodeURIComponent(value).split('~');
    if (choice === 'utc') return { choice, zone: 'UTC' };
    if (choice !== 'local') return defaultZone;
    formatFor(zone);
    return { choice, zone };
  } catch {
    return defaultZone;
  }
}

const formats = new Map<string, Intl.DateTimeFormat>();

/** @throws RangeError if the zone does not exist */
function formatFor(zone: string): Intl.DateTimeFormat {
  const cached = formats.get(zone);
  if (cached !== undefined) return cached;
  const format = new Intl.DateTimeFormat('en', {
    timeZone: zone,
    year: 'numeric',
    month: '2-digit',
    day: '2-digit',
    hour: '2-digit',
    minute: '2-digit',
    second: '2-digit',
    fractionalSecondDigits: 3,
    hourCycle: 'h23',
    timeZoneName: 'shortOffset',
  });
  formats.set(zone, format);
  return format;
}

/**
 * Formats a time. The short form is `2026-03-01 12:00:00`, and the exact one, with milliseconds and zone, `2026-03-01 12:00:00.000 GMT+1`.
 * A text that is not a time is returned unchanged.
 *
 * @param time in RFC 3339
 */
export function formatTimeIn(zone: string, time: string): { readonly short: string; readonly exact: string } {
  const at = Date.parse(time);
  if (Number.isNaN(at)) return { short: time, exact: time };
  const parts = new Map(
    formatFor(zone)
      .formatToParts(at)
      .map(({ type, value }) => [type, value]),
  );
  const part = (type: Intl.DateTimeFormatPartTypes): string => parts.get(type) ?? '';
  const short = `${part('year')}-${part('month')}-${part('day')} ${part('hour')}:${part('minute')}:${part('second')}`;
  return { short, exact: `${short}.${part('fractionalSecond')} ${zone === 'UTC' ? 'UTC' : part('timeZoneName')}` };
}
