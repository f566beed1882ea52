import { describe, expect, test } from 'vitest';
import { decodeZone, defaultZone, encodeZone, formatTimeIn } from './time-zone.ts';

describe('times', () => {
  test('are written in the zone that was chosen', () => {
    expect(formatTimeIn('UTC', '2026-03-01T00:05:09.007Z')).toEqual({ short: '2026-03-01 00:05:09', exact: '2026-03-01 00:05:09.007 UTC' });
    expect(formatTimeIn('Europe/Berlin', '2026-07-01T23:05:09.000Z')).toEqual({
      short: '2026-07-02 01:05:09',
      exact: '2026-07-02 01:05:09.000 GMT+2',
    });
  });

  test('are returned unchanged if they cannot be parsed', () => {
    expect(formatTimeIn('UTC', 'soon')).toEqual({ short: 'soon', exact: 'soon' });
  });
});

describe('the cookie of the zone', () => {
  test('round-trips', () => {
    for (const zone of [defaultZone, { choice: 'utc', zone: 'UTC' }, { choice: 'local', zone: 'America/New_York' }] as const) {
      expect(decodeZone(encodeZone(zone))).toEqual(zone);
    }
  });

  test('falls back to the default for an invalid zone', () => {
    for (const value of [undefined, '', '%', 'local~Nowhere/Land', 'local', 'x~UTC'])
      expect(decodeZone(value), String(value)).toEqual(defaultZone);
  });
});
