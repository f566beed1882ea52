import { useEffect, useState } from 'react';

/** Time in which a click was still aimed at what was there before. */
const REACTION_MS = 500;

/** Returns false for a moment after the labels of some buttons have replaced others. `labels` is empty while there are no buttons. */
export function useSettled(labels: string): boolean {
  const [settled, setSettled] = useState(labels);
  if (settled === '' && labels !== '') setSettled(labels);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(labels), REACTION_MS);
    return () => clearTimeout(timer);
  }, [labels]);
  return settled === labels;
}
