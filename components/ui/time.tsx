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
import { type TimeZone, ZONE_COOKIE, type ZoneChoice, encodeZone, formatTimeIn } from './time-zone.ts';

const RenderTimeContext = createContext(0);
const CoarseTimeContext = createContext(0);
const ZoneContext = createContext('UTC');
const ZoneChoiceContext = createContext<{ readonly choice: ZoneChoice; readonly choose: (choice: ZoneChoice) => void }>({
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
export function TimeProvider({ renderedAt, zone: initialZone, children }: TimeProviderProps): ReactElement {
  const [{ choice, zone }, setZone] = useState(initialZone);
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
    const timer = setTimeout(syncZone);
    return () => clearTimeout(timer);
  }, []);
  const chosen = useMemo(() => ({ choice, choose }), [choice, choose]);
  return (
    <RenderTimeContext value={renderedAt}>
      <ZoneContext value={zone}>
        <ZoneChoiceContext value={chosen}>
          <CoarseClock>{children}</CoarseClock>
        </ZoneChoiceContext>
      </ZoneContext>
    </RenderTimeContext>
  );
}

/** Returns whether times are local or in UTC, with a function that changes this. */
export function useZoneChoice(): { readonly choice: ZoneChoice; readonly choose: (choice: ZoneChoice) => void } {
  return useContext(ZoneChoiceContext);
}

function CoarseClock({ children }: { readonly children: ReactNode }): ReactElement {
  return <CoarseTimeContext value={useNow(COARSE_MS)}>{children}</CoarseTimeContext>;
}

/** Returns the current time in milliseconds since 1970. It is updated every `everyMs`. */
export function useNow(everyMs: number): number {
  const renderedAt = useContext(RenderTimeContext);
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
  const now = useContext(CoarseTimeContext);
  const { exact } = formatTimeIn(useContext(ZoneContext), time);
  return (
    <time dateTime={time} title={exact} className="whitespace-nowrap">
      {ageText(now - Date.parse(time))}
    </time>
  );
}

/** Shows a time, local or in UTC as the user has chosen. The exact time appears on hover. */
export function Moment({ time }: { readonly time: string }): ReactElement {
  const { short, exact } = formatTimeIn(useContext(ZoneContext), time);
  return (
    <time dateTime={time} title={exact} className="tnum whitespace-nowrap">
      {short}
    </time>
  );
}

/** Returns a function that formats times like `Moment`, for places that can contain only text. */
export function useMomentText(): (time: string) => ReturnType<typeof formatTimeIn> {
  const zone = useContext(ZoneContext);
  return (time) => formatTimeIn(zone, time);
}
