'use client';

import { useEffect, useEffectEvent, useState } from 'react';
import { formatNumber } from '../ui/format.ts';
import { shapeOf } from './import-shape.tsx';
import { type ImportSource, SOURCE_MIB_MAX, emptySource } from './import-source.tsx';
import { fileEntries, planFiles } from './file-entries.ts';
import { IMPORT_FORMAT_LABELS } from './format-labels.ts';
import { ConfmanError } from '../../lib/client/errors.ts';
import type { DocumentNote } from '../../lib/values/entry.ts';
import { REPEATED_NOTE, lastOfEachKey } from '../../lib/values/repeated-keys.ts';
import type { Shape } from '../../lib/values/shape.ts';
import { type ImportRow, planImport } from '../../lib/changes/plan-import.ts';
import type { Entry } from '../../lib/contract/model.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { LATEST, LATEST_LISTED } from '../shell/queries/console-api.ts';
import { documentError, parseDocument } from '../../lib/values/documents.ts';

/** Pause after typing before a pasted document is read. */
const DEBOUNCE_MS = 400;

export interface ImportState extends Pick<Shape, 'separator'> {
  readonly source: ImportSource;
  readonly setSource: (source: ImportSource) => void;
  /** null until the source is parsed. */
  readonly plan: readonly ImportRow[] | null;
  readonly fault: string | null;
  readonly notes?: readonly DocumentNote[] | undefined;
  readonly comparing: boolean;
}

/** Plans an import whenever its source changes. `namespace` is null for one that does not exist yet. */
export function useImport(namespace: string | null): ImportState {
  const { api } = useConsole();
  const [source, setSourceState] = useState<ImportSource>(emptySource);
  const [result, setResult] = useState<Pick<ImportState, 'plan' | 'fault' | 'notes'>>({ plan: null, fault: null });
  const [comparing, setComparing] = useState(false);

  const setSource = (next: ImportSource): void => {
    setSourceState(next);
    setResult({
      plan: null,
      fault: next.tooLarge ? `These files are larger than ${formatNumber(SOURCE_MIB_MAX)} MiB in total. Import them in parts.` : null,
    });
    setComparing(!isEmpty(next));
  };

  const compare = useEffectEvent(async (input: ImportSource, signal: AbortSignal): Promise<void> => {
    try {
      const notes: DocumentNote[] = [];
      const parsed =
        input.kind === 'files'
          ? { kind: 'entries' as const, entries: await fileEntries(input.files, (note) => void notes.push(note)), notes }
          : await parseDocument(input.format, input.document, shapeOf(input));
      if (signal.aborted) return;
      const readError = input.kind === 'files' ? null : documentError(input.document, parsed);
      if (readError !== null) {
        setResult({ plan: null, fault: `This file cannot be imported: ${readError}` });
        return;
      }
      if (parsed.kind === 'error') {
        setResult({ plan: null, fault: `This cannot be imported as ${IMPORT_FORMAT_LABELS[input.format]}: ${parsed.message}` });
        return;
      }
      const [own, inherited] = await loadExistingEntries(signal);
      const plan = await (input.kind === 'files'
        ? planFiles(parsed.entries, own, inherited)
        : planImport(parsed.entries, own, { inferTypes: input.inferTypes }, inherited));
      const repeats = lastOfEachKey(parsed.entries).repeated.map(({ key, line }) => ({ line, text: `${key}: ${REPEATED_NOTE}` }));
      if (!signal.aborted) setResult({ plan, fault: null, notes: [...repeats, ...(parsed.notes ?? [])] });
    } catch (error) {
      if (signal.aborted) return;
      if (!(error instanceof ConfmanError)) throw error;
      setResult({ plan: null, fault: error.message });
    } finally {
      if (!signal.aborted) setComparing(false);
    }
  });

  async function loadExistingEntries(signal: AbortSignal): Promise<readonly [own: readonly Entry[], inherited?: readonly Entry[]]> {
    if (namespace === null) return [[]];
    const options = { ...LATEST_LISTED, signal };
    try {
      const own = await api.client.config.list(namespace, { ...options, values: true, limit: 1000 }).all();
      const policy = (await api.client.policies.get(namespace, { ...LATEST, signal })).data.own?.policy;
      const isLinked = policy?.inherits !== undefined;
      return [own, isLinked ? (await api.client.inheritance.list(namespace, options)).data.items : []];
    } catch (error) {
      if (error instanceof ConfmanError && error.code === 'namespace-not-found') return [[]];
      throw error;
    }
  }

  useEffect(() => {
    if (isEmpty(source)) return;
    const controller = new AbortController();
    const timer = setTimeout(() => void compare(source, controller.signal), DEBOUNCE_MS);
    return () => {
      clearTimeout(timer);
      controller.abort();
    };
  }, [source]);

  const shape = source.kind === 'files' ? {} : shapeOf(source);
  const separator = shape.springProfiles === undefined ? shape.separator : '.';
  return { source, setSource, separator, comparing, ...result };
}

function isEmpty({ kind, document, files }: ImportSource): boolean {
  return kind === 'document' ? document.trim() === '' : files.length === 0;
}
