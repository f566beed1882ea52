'use client';

import { useRouter } from 'next/navigation';
import type { ReactElement } from 'react';
import { useRef, useState } from 'react';
import { useAddress } from '../../shell/navigation/use-address.ts';
import { useDebouncedAddress } from '../../shell/navigation/use-debounced-address.ts';
import { useFocusAtStart } from '../../ui/focus.ts';
import { paths } from '../../shell/paths.ts';
import { Field, TextInput } from '../../ui/field.tsx';
import { keyFault } from '../../../lib/contract/names.ts';
import { Breadcrumbs } from '../breadcrumbs.tsx';
import { NewNamespaceNote } from './new-namespace-note.tsx';
import { EntryEditor } from './entry-editor.tsx';

/**
 * Page that creates an entry. It asks for the key, and is otherwise like the page of an existing entry. The address keeps the key, as this
 * browser keeps the value, so that a reload loses neither.
 */
export function NewEntryPage({ namespace }: { readonly namespace: string }): ReactElement {
  const router = useRouter();
  const { query, write } = useAddress();
  const named = query.get('key') ?? '';
  const [key, setKey] = useState(named);
  useDebouncedAddress(key, named, (typed) => write(paths.newEntry(namespace, typed === '' ? undefined : typed)));
  const field = useRef<HTMLInputElement>(null);
  useFocusAtStart(field, named === '');
  const fault = key === '' ? null : keyFault(key);
  return (
    <>
      <Breadcrumbs namespace={namespace}>
        <h1 className="text-base font-semibold">New entry</h1>
      </Breadcrumbs>
      <EntryEditor
        namespace={namespace}
        entryKey={key}
        entry={null}
        blocked={keyFault(key)}
        notices={<NewNamespaceNote namespace={namespace} hrefOf={(other) => paths.newEntry(other, key === '' ? undefined : key)} />}
        onSaved={() => router.replace(paths.entry(namespace, key))}
        about={
          <Field label="Key" hint="For example db/url" error={fault} className="order-first w-full max-w-xl">
            {(control) => (
              <TextInput
                {...control}
                value={key}
                onChange={(event) => setKey(event.target.value)}
                className="font-mono"
                spellCheck={false}
                autoCapitalize="none"
                ref={field}
              />
            )}
          </Field>
        }
      />
    </>
  );
}
