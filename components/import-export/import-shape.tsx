import type { ReactElement } from 'react';
import { INI_DIALECTS, type IniDialect, LIST_STYLES, type ListStyle, type Shape } from '../../lib/values/shape.ts';
import { NativeSelect, TextInput } from '../ui/field.tsx';
import { CheckField, Options } from '../ui/form-fields.tsx';
import type { ImportFormat } from '../../lib/values/documents.ts';

const LIST_LABELS = { label: 'Lists', none: 'One key', index: 'hosts/0', brackets: 'hosts[0]' } as const;

const DIALECT_LABELS = { label: 'Dialect', none: 'Common syntax', python: 'Python', git: 'git', mysql: 'MySQL', php: 'PHP' } as const;
import { parseList } from '../../lib/kernel/parse-list.ts';

/** A document, and the choices that decide which keys it has. */
export interface ShapedDocument {
  readonly document: string;
  readonly format: ImportFormat;
  /** Whether nested maps become one key per leaf. */
  readonly flatten: boolean;
  readonly lists?: ListStyle | undefined;
  readonly dialect?: IniDialect | undefined;
  /** Names separated by commas. */
  readonly springProfiles?: string | undefined;
}

function isSpring({ format, document }: ShapedDocument): boolean {
  return (format === 'yaml' || format === 'properties') && /^[ \t]*spring[.:]/m.test(document);
}

export function shapeOf(source: ShapedDocument): Shape {
  const typed = isSpring(source) ? parseList(source.springProfiles ?? '') : [];
  const profiles = typed.length === 0 ? undefined : typed;
  return { separator: source.flatten ? '/' : null, lists: source.lists, dialect: source.dialect, springProfiles: profiles };
}

export interface ImportShapeFieldsProps {
  readonly source: ShapedDocument;
  readonly onChange: (change: Partial<ShapedDocument>) => void;
}

/** The choices that apply to a document's format. Spring's profiles bring their own form of keys. */
export function ImportShapeFields({ source, onChange }: ImportShapeFieldsProps): ReactElement {
  const canNest = ['json', 'yaml', 'toml'].includes(source.format) && shapeOf(source).springProfiles === undefined;
  return (
    <>
      {isSpring(source) ? (
        <label className="flex items-center gap-2 text-sm">
          <span className="text-ink-soft">Spring profiles</span>
          <TextInput
            value={source.springProfiles ?? ''}
            spellCheck={false}
            onChange={({ target }) => onChange({ springProfiles: target.value })}
            className="w-36"
          />
        </label>
      ) : null}
      {canNest ? (
        <CheckField checked={source.flatten} onChange={(flatten) => onChange({ flatten })}>
          Flatten nested keys
        </CheckField>
      ) : null}
      {canNest && source.flatten ? (
        <Choice words={LIST_LABELS} choices={LIST_STYLES} value={source.lists} onChange={(lists) => onChange({ lists })} />
      ) : null}
      {source.format === 'ini' ? (
        <Choice words={DIALECT_LABELS} choices={INI_DIALECTS} value={source.dialect} onChange={(dialect) => onChange({ dialect })} />
      ) : null}
    </>
  );
}

interface ChoiceProps<T extends string> {
  readonly words: Readonly<Record<T | 'label' | 'none', string>>;
  readonly choices: readonly T[];
  readonly value: T | undefined;
  readonly onChange: (value: T | undefined) => void;
}

function Choice<T extends string>({ words, choices, value, onChange }: ChoiceProps<T>): ReactElement {
  return (
    <label className="flex items-center gap-2 text-sm">
      <span className="text-ink-soft">{words.label}</span>
      <NativeSelect
        value={value ?? ''}
        onChange={({ target }) => onChange(choices.find((each) => each === target.value))}
        className="w-auto"
      >
        <option value="">{words.none}</option>
        <Options values={choices} labels={words} />
      </NativeSelect>
    </label>
  );
}
