'use client';

/** Tells the summary of a page which of the environments below it are not well. It causes no request of its own. */
import { type ReactElement, type ReactNode, createContext, useCallback, useContext, useId, useLayoutEffect, useState } from 'react';

export type Verdict = 'well' | 'loading' | 'doubtful' | 'stuck' | 'failing';

type Report = readonly [namespace: string, verdict: Verdict];

const Reports = createContext<ReadonlyMap<string, Report>>(new Map());
const SetReport = createContext<(id: string, report: Report | null) => void>(() => undefined);

export function ListedHealth({ children }: { readonly children: ReactNode }): ReactElement {
  const [reports, setReports] = useState<ReadonlyMap<string, Report>>(new Map());
  const setReport = useCallback((id: string, report: Report | null): void => {
    setReports((before) => (report === null ? new Map([...before].filter(([one]) => one !== id)) : new Map(before).set(id, report)));
  }, []);
  return (
    <SetReport value={setReport}>
      <Reports value={reports}>{children}</Reports>
    </SetReport>
  );
}

/** Reports before the browser paints, so that the summary never contradicts a tile. */
export function useReportHealth(namespace: string, verdict: Verdict): void {
  const [id, setReport] = [useId(), useContext(SetReport)];
  useLayoutEffect(() => {
    if (verdict === 'well') return undefined;
    setReport(id, [namespace, verdict]);
    return () => setReport(id, null);
  }, [id, namespace, verdict, setReport]);
}

/** Returns the listed namespaces with a verdict. */
export function useListed(verdict: Exclude<Verdict, 'well'>): readonly string[] {
  return [...new Set([...useContext(Reports).values()].flatMap(([namespace, one]) => (one === verdict ? namespace : [])))].toSorted();
}
