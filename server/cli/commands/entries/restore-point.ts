/** Parses `--to`: a version or token, a duration, or a time with its zone. */
import { parseToken } from '../../../../lib/contract/token.ts';
import { UsageError } from '../../exit.ts';

export const POINT_FORMS = 'a version (5:42), a duration (10m, 1h30m), or a time with its zone (14:10Z, "2026-03-01 14:10 +01:00")';

const MINUTE_MS = 60_000;
const UNIT_MS: Readonly<Record<string, number>> = { s: 1000, m: MINUTE_MS, h: 3_600_000, d: 86_400_000, w: 604_800_000 };
/** `M` could mean months, so units are in lower case. */
const AMOUNT = /(\d{1,9}(?:\.\d{1,3})?) ?(seconds?|secs?|minutes?|mins?|hours?|days?|weeks?|[smhdw]) ?/g;
const DURATION = new RegExp(`^(?:${AMOUNT.source})+(?:ago)?$`);

const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const CLOCK = String.raw`(?<hour>\d\d?):(?<minute>\d\d)(?::(?<second>\d\d)(?:[.,](?<fraction>\d{1,9}))?)?`;
const ZONE = String.raw`(?:Z|UTC|GMT|(?<sign>[+-])(?<zoneHour>[01]\d|2[0-3])(?::?(?<zoneMinute>[0-5]\d))?)`;
const [YEAR, MONTH, DAY] = [String.raw`(?<year>\d{4})`, `(?<monthName>${MONTHS.join('|')})`, String.raw`(?<day>\d\d?)`];
const WEEKDAY = '(?:(?:mon|tue|wed|thu|fri|sat|sun),? )?';
/** ISO 8601 with an optional date, and the output of `date -R`, `date -u` and `git log`. */
const TIMES = [
  String.raw`(?:${YEAR}-(?<month>\d\d)-${DAY}[T ])?${CLOCK} ?${ZONE}`,
  `${WEEKDAY}${DAY} ${MONTH} ${YEAR} ${CLOCK} ${ZONE}`,
  `${WEEKDAY}${MONTH} ${DAY} ${CLOCK} ${ZONE} ${YEAR}`,
  `${WEEKDAY}${MONTH} ${DAY} ${CLOCK} ${YEAR} ${ZONE}`,
].map((source) => new RegExp(`^${source}$`, 'i'));

type Fields = Readonly<Record<string, string | undefined>>;

const twoDigits = (value: string | number = 0): string => String(value).padStart(2, '0');

function offsetMsOf({ sign, zoneHour = '0', zoneMinute = '0' }: Fields): number {
  return (sign === '-' ? -1 : 1) * (Number(zoneHour) * 60 + Number(zoneMinute)) * MINUTE_MS;
}

/** Without a date, it is today in that zone. NaN if the calendar has no such time. */
function timeMsOf(fields: Fields, wallMs: number): number {
  const { year, monthName = '', month = MONTHS.indexOf(monthName.toLowerCase()) + 1, day, hour, minute, second, fraction = '' } = fields;
  const offsetMs = offsetMsOf(fields);
  const date =
    year === undefined ? new Date(wallMs + offsetMs).toISOString().slice(0, 10) : `${year}-${twoDigits(month)}-${twoDigits(day)}`;
  const text = `${date}T${twoDigits(hour)}:${minute}:${twoDigits(second)}.${fraction.padEnd(3, '0').slice(0, 3)}Z`;
  // `Date` would take 30 February for a day in March.
  return new Date(text).toJSON() === text ? Date.parse(text) - offsetMs : Number.NaN;
}

function parseMs(text: string, wallMs: number): number {
  if (/^@\d{1,11}$/.test(text)) return Number(text.slice(1)) * 1000;
  if (DURATION.test(text))
    return [...text.matchAll(AMOUNT)].reduce(
      (ms, [, amount, unit = '']) => ms - Math.round(Number(amount) * (UNIT_MS[unit.charAt(0)] ?? 0)),
      wallMs,
    );
  const fields = TIMES.map((form) => form.exec(text)?.groups).find((groups) => groups !== undefined);
  return fields === undefined ? Number.NaN : timeMsOf(fields, wallMs);
}

function isToken(text: string): boolean {
  try {
    return !/^0\d:|:0\d/.test(text) && parseToken(text).length > 0;
  } catch {
    return false;
  }
}

/** Returns a version or token as it is, and any time in RFC 3339. @throws UsageError */
export function parseRestorePoint(given: string, wallMs: number): string {
  const text = given.trim().replaceAll(/\s+/g, ' ');
  if (isToken(text)) return text;
  const ms = parseMs(text, wallMs);
  if (ms >= 0) return new Date(ms).toISOString();
  const fault = parseMs(`${text} Z`, wallMs) >= 0 ? 'has no time zone' : 'is not understood';
  throw new UsageError(`--to ${text} ${fault}: it takes ${POINT_FORMS}`);
}
