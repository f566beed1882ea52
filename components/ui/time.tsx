'use client';

import {
  type ReactElement,
  type ReactNode,
  createContext,
  useCallback,
  useContext,
  useEffect,
  useEffectEvent,
  useMemo,
  useState,
} from 'react';
import { listenToClock } from './clock.ts';
import { type TimeZone, ZONE_COOKIE, type ZoneChoice, encodeZone, timeIn } from './time-zone.ts';

const Rendered = createContext(0);
const Coarse = createContext(0);
const Zone = createContext('UTC');
const Choice = createContext<{ readonly choice: ZoneChoice; readonly choose: (choice: ZoneChoice) => void }>({
  choice: 'local',
  choose: () => undefined,
});

const COARSE_MS = 20_000;
const COOKIE_SECONDS = 31_536_000;

export interface TimeProviderProps {
  readonly renderedAt: number;
  readonly zone: TimeZone;
  readonly children: ReactNode;
}

/**
 * Provides the time and the zone of the server's render, so that the first render in the browser is the same. A single timer updates all
 * ages.
 */
export function TimeProvider({ renderedAt, zone: first, children }: TimeProviderProps): ReactElement {
  const [{ choice, zone }, setZone] = useState(first);
  const choose = useCallback((next: ZoneChoice): void => {
    const chosen = { choice: next, zone: next === 'utc' ? 'UTC' : Intl.DateTimeFormat().resolvedOptions().timeZone };
    document.cookie = `${ZONE_COOKIE}=${encodeZone(chosen)}; path=/; max-age=${COOKIE_SECONDS}; samesite=lax`;
    setZone(chosen);
  }, []);
  // The browser has not reported its time zone yet, or the zone has changed since.
  const syncZone = useEffectEvent(() => {
    if (choice === 'local' && Intl.DateTimeFormat().resolvedOptions().timeZone !== zone) choose('local');
  });
  useEffect(() => {
    const soon = setTimeout(syncZone);
    return () => clearTimeout(soon);
  }, []);
  const chosen = useMemo(() => ({ choice, choose }), [choice, choose]);
  return (
    <Rendered value={renderedAt}>
      <Zone value={zone}>
        <Choice value={chosen}>
          <CoarseClock>{children}</CoarseClock>
        </Choice>
      </Zone>
    </Rendered>
  );
}

/** Returns whether times are local or in UTC, with a function that changes this. */
export function useZoneChoice(): { readonly choice: ZoneChoice; readonly choose: (choice: ZoneChoice) => void } {
  return useContext(Choice);
}

function CoarseClock({ children }: { readonly children: ReactNode }): ReactElement {
  return <Coarse value={useNow(COARSE_MS)}>{children}</Coarse>;
}

/** Returns the current time in milliseconds since 1970. It is updated every `everyMs`. */
export function useNow(everyMs: number): number {
  const renderedAt = useContext(Rendered);
  const [now, setNow] = useState(renderedAt);
  useEffect(() => listenToClock(everyMs, setNow), [everyMs]);
  return now;
}

export function ageText(ageMs: number): string {
  const seconds = Math.max(0, Math.round(ageMs / 1000));
  if (seconds < 3) return 'just now';
  if (seconds < 60) return `${seconds} s ago`;
  if (seconds < 3600) return `${Math.round(seconds / 60)} min ago`;
  if (seconds < 86_400) return `${Math.round(seconds / 3600)} h ago`;
  return `${Math.round(seconds / 86_400)} d ago`;
}

/** Shows how long ago a time was. The exact time appears on hover. */
export function Ago({ time }: { readonly time: string }): ReactElement {
  const now = useContext(Coarse);
  const { exact } = timeIn(useContext(Zone), time);
  return (
    <time dateTime={time} title={exact} className="whitespace-nowrap">
      {ageText(now - Date.parse(time))}
    </time>
  );
}

/** Shows a time, local or in UTC as the user has chosen. The exact time appears on hover. */
export function Moment({ time }: { readonly time: string }): ReactElement {
  const { short, exact } = timeIn(useContext(Zone), time);
  return (
    <time dateTime={time} title={exact} className="tnum whitespace-nowrap">
      {short}
    </time>
  );
}

/** Returns a function that formats times like `Moment`, for places that can contain only text. */
export function useMomentText(): (time: string) => ReturnType<typeof timeIn> {
  const zone = useContext(Zone);
  return (time) => timeIn(zone, time);
}
