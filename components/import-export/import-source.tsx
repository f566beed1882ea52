'use client';

import { FileUp, FolderUp } from 'lucide-react';
import { type DragEvent, type ReactElement, useRef, useState } from 'react';
import { dialectOfName } from '../../lib/values/shape.ts';
import { Button } from '../ui/button.tsx';
import { cx } from '../ui/cx.ts';
import { NativeSelect } from '../ui/field.tsx';
import { CheckField, TextAreaField, Options } from '../ui/form-fields.tsx';
import { pluralize } from '../ui/format.ts';
import { type TextFile, readTextFile } from './file-entries.ts';
import { IMPORT_FORMAT_LABELS } from './format-labels.ts';
import { ImportShapeFields, type ShapedDocument } from './import-shape.tsx';
import { IMPORT_FORMATS, type ImportFormat, formatOfName, formatOfText } from '../../lib/values/documents.ts';

/** Source of an import: a document with many entries, or files with one entry each. */
export interface ImportSource extends ShapedDocument {
  readonly kind: 'document' | 'files';
  readonly files: readonly TextFile[];
  /** Whether the selected files are larger than an import may be. */
  readonly tooLarge: boolean;
  /** Whether new keys of untyped formats get the type that their values suggest. */
  readonly inferTypes: boolean;
}

export const emptySource: ImportSource = {
  kind: 'document',
  document: '',
  format: 'yaml',
  files: [],
  tooLarge: false,
  inferTypes: true,
  flatten: false,
};

/** Maximum size of an import, because a page cannot hold more at once. */
export const SOURCE_MIB_MAX = 64;

/** Longest file whose text is shown. A browser lays out all lines of a text field, which takes seconds for a longer one. */
export const SHOWN_CHARS_MAX = 256 * 1024;

export interface ImportSourceFieldsProps {
  readonly source: ImportSource;
  readonly onSource: (source: ImportSource) => void;
}

export function ImportSourceFields({ source, onSource }: ImportSourceFieldsProps): ReactElement {
  const file = useRef<HTMLInputElement>(null);
  const folder = useRef<HTMLInputElement>(null);
  const [isDragOver, setDragOver] = useState(false);

  const loadFiles = async (chosen: readonly File[]): Promise<void> => {
    if (chosen.length === 0) return;
    if (chosen.reduce((sum, { size }) => sum + size, 0) > SOURCE_MIB_MAX * 1024 * 1024) {
      onSource({ ...emptySource, tooLarge: true });
      return;
    }
    const files = await Promise.all(
      chosen.map(async (each) => readTextFile(withoutTopFolder(each.webkitRelativePath) || each.name, await each.arrayBuffer())),
    );
    const onlyFile = files.length === 1 ? files[0] : undefined;
    const format = onlyFile === undefined ? null : formatOfName(onlyFile.path);
    onSource(
      onlyFile?.text !== undefined && onlyFile.text !== null && format !== null
        ? { ...source, kind: 'document', document: onlyFile.text, format, dialect: dialectOfName(onlyFile.path), files, tooLarge: false }
        : { ...emptySource, kind: 'files', files },
    );
  };

  const drop = (event: DragEvent): void => {
    event.preventDefault();
    setDragOver(false);
    void loadFiles([...event.dataTransfer.files]);
  };

  return (
    <div
      onDragOver={(event) => {
        event.preventDefault();
        setDragOver(true);
      }}
      onDragLeave={() => setDragOver(false)}
      onDrop={drop}
      className="flex flex-col gap-3"
    >
      <div
        className={cx(
          'flex flex-wrap items-center gap-2 rounded-lg border border-dashed px-3 py-3 text-sm text-ink-soft',
          isDragOver ? 'border-accent bg-accent-wash' : 'border-line-strong/70',
        )}
      >
        <Button onClick={() => file.current?.click()}>
          <FileUp aria-hidden />
          Choose a file
        </Button>
        <Button onClick={() => folder.current?.click()}>
          <FolderUp aria-hidden />
          Choose a folder
        </Button>
        <span>{isDragOver ? 'Drop the files here' : 'or drop files here, or paste below'}</span>
        <input
          ref={file}
          type="file"
          multiple
          hidden
          aria-label="Choose a file"
          onChange={({ target }) => void loadFiles(takeFiles(target))}
        />
        <input
          ref={folder}
          type="file"
          multiple
          hidden
          // React does not know this attribute, but all supported browsers do.
          {...{ webkitdirectory: '' }}
          aria-label="Choose a folder"
          onChange={({ target }) => void loadFiles(takeFiles(target))}
        />
      </div>
      {source.files.length > 0 ? (
        <fieldset className="flex flex-wrap items-center gap-x-4 gap-y-1 text-sm">
          <legend className="sr-only">Format</legend>
          <span className="tnum text-ink-soft">{pluralize(source.files.length, 'file', 'files')}:</span>
          {(source.files.length === 1 ? (['document', 'files'] as const) : (['files'] as const)).map((kind) => (
            <label key={kind} className="flex cursor-pointer items-center gap-1.5">
              <input
                type="radio"
                name="source-kind"
                className="accent-accent"
                checked={source.kind === kind}
                onChange={() => onSource({ ...source, kind, document: source.files[0]?.text ?? '' })}
              />
              {kind === 'document' ? 'The keys in this file' : 'One key per file'}
            </label>
          ))}
        </fieldset>
      ) : null}
      {source.kind === 'document' ? <DocumentFields source={source} onSource={onSource} /> : null}
    </div>
  );
}

/** Empties the input, which would otherwise report no change if the same file is edited and chosen again. */
function takeFiles(input: HTMLInputElement): File[] {
  const files = [...(input.files ?? [])];
  input.value = '';
  return files;
}

function DocumentFields({ source, onSource }: Pick<ImportSourceFieldsProps, 'source' | 'onSource'>): ReactElement {
  // The format follows from the name of a file until the user selects another one.
  const [isFormatChosen, setFormatChosen] = useState(false);
  const formatOf = (document: string): ImportFormat =>
    isFormatChosen || source.files.length > 0 ? source.format : (formatOfText(document) ?? emptySource.format);
  const [file] = source.files;
  return (
    <>
      {file !== undefined && (file.text?.length ?? 0) > SHOWN_CHARS_MAX ? (
        <p className="text-sm wrap-anywhere text-ink-soft">
          {file.path} is too long to edit here. To change it, edit the file and choose it again.
        </p>
      ) : (
        <TextAreaField
          label="Document (.env, YAML, JSON, TOML, INI or properties)"
          hint="A map of keys to values, or a file exported from Confman."
          data-autofocus
          rows={5}
          value={source.document}
          spellCheck={false}
          onChange={({ target }) => onSource({ ...source, document: target.value, format: formatOf(target.value) })}
          className="scroll-thin font-mono"
        />
      )}
      <div className="flex flex-wrap items-center gap-x-5 gap-y-2">
        <label className="flex items-center gap-2 text-sm">
          <span className="text-ink-soft">Format</span>
          <NativeSelect
            value={source.format}
            onChange={(event) => {
              setFormatChosen(true);
              onSource({ ...source, format: event.target.value as ImportFormat });
            }}
            className="w-auto"
          >
            <Options values={IMPORT_FORMATS} labels={IMPORT_FORMAT_LABELS} />
          </NativeSelect>
        </label>
        {['json', 'yaml', 'toml'].includes(source.format) ? null : (
          <CheckField checked={source.inferTypes} onChange={(inferTypes) => onSource({ ...source, inferTypes })}>
            Use suggested types
          </CheckField>
        )}
        <ImportShapeFields source={source} onChange={(change) => onSource({ ...source, ...change })} />
      </div>
    </>
  );
}

/** Removes the selected folder from a path, because the namespace replaces it. */
function withoutTopFolder(path: string): string {
  return path.slice(path.indexOf('/') + 1);
}
