'use client';

import { useRouter } from 'next/navigation';
import { type ReactElement, useRef, useState } from 'react';
import { useAddress } from '../../shell/navigation/use-address.ts';
import { useDebouncedAddress } from '../../shell/navigation/use-debounced-address.ts';
import { useFocusAtStart } from '../../ui/focus.ts';
import { paths } from '../../shell/paths.ts';
import { keyError } from '../../../lib/contract/names.ts';
import { Breadcrumbs } from '../breadcrumbs.tsx';
import { EntryEditor } from './entry-editor.tsx';
import { Link } from '../../ui/link.tsx';
import { useNamesAt, useSuggestedNames } from '../../shell/queries/use-namespace-names.ts';
import { nearNames } from '../near-names.ts';
import { buttonStyle } from '../../ui/button.tsx';
import { Notice } from '../../ui/notice.tsx';
import { TextField, IDENTIFIER_INPUT } from '../../ui/form-fields.tsx';

/**
 * Page that creates an entry. It asks for the key, and is otherwise like the page of an existing entry. The address keeps the key, as this
 * browser keeps the value, so that a reload loses neither.
 */
export function NewEntryPage({ namespace }: { readonly namespace: string }): ReactElement {
  const router = useRouter();
  const { query, write } = useAddress();
  const keyInUrl = query.get('key') ?? '';
  const [key, setKey] = useState(keyInUrl);
  useDebouncedAddress(key, keyInUrl, (typed) => write(paths.newEntry(namespace, typed === '' ? undefined : typed)));
  const field = useRef<HTMLInputElement>(null);
  useFocusAtStart(field, keyInUrl === '');
  const error = key === '' ? null : keyError(key);
  return (
    <>
      <Breadcrumbs namespace={namespace}>
        <h1 className="text-base font-semibold">New key</h1>
      </Breadcrumbs>
      <EntryEditor
        namespace={namespace}
        entryKey={key}
        entry={null}
        blocked={keyError(key)}
        notices={<NewNamespaceNote namespace={namespace} entryKey={key} />}
        onSaved={() => router.replace(paths.entry(namespace, key))}
        about={
          <TextField
            label="Key"
            hint="For example db/url"
            error={error}
            layout="order-first w-full max-w-xl"
            value={key}
            onChange={(event) => setKey(event.target.value)}
            {...IDENTIFIER_INPUT}
            ref={field}
          />
        }
      />
    </>
  );
}

/** Notice that a save will create the namespace, with similar names that may be meant. It shows nothing if the namespace exists. */
function NewNamespaceNote({ namespace, entryKey }: { readonly namespace: string; readonly entryKey: string }): ReactElement | null {
  const names = useNamesAt(namespace);
  const suggestions = useSuggestedNames(namespace);
  if (names === undefined || names.includes(namespace)) return null;
  const similarNames = nearNames(namespace, suggestions);
  return (
    <Notice
      variant="warn"
      live="polite"
      title={`${namespace} is a new namespace`}
      actions={similarNames.map((name) => (
        <Link key={name} href={paths.newEntry(name, entryKey === '' ? undefined : entryKey)} className={buttonStyle({ size: 'sm' })}>
          Use {name}
        </Link>
      ))}
    >
      {similarNames.length === 0 ? 'It will be created when you save.' : 'It will be created when you save. Did you mean one of these?'}
    </Notice>
  );
}
