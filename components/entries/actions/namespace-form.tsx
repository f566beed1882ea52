'use client';

import { useQueryClient } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import type { Namespace } from '../../../lib/contract/model.ts';
import { namespaceError } from '../../../lib/contract/names.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { LATEST } from '../../shell/queries/console-api.ts';
import type { FieldSpecs, Stored } from '../../shell/writes/form-draft.ts';
import { type Form, useForm } from '../../shell/writes/use-form.ts';
import { TextAreaField, TextField } from '../../ui/form-fields.tsx';
import { refreshAfterWrite } from '../review/submit.ts';
import { useOwnWrite } from '../review/use-own-write.ts';

type Values = Pick<Namespace, 'namespace' | 'description' | 'owner'>;
type About = Values & Pick<Stored<Values>, 'version'>;

const FIELDS: FieldSpecs<Values> = {
  namespace: { label: 'Path', isName: true },
  description: { label: 'Description' },
  owner: { label: 'Owner' },
};

const storedOf = ({ namespace, description, owner, version }: About): Stored<Values> => ({
  values: { namespace, description, owner },
  version,
});

/** The form that changes a namespace, or creates one if its version is null. */
export function useNamespaceForm(about: About, onDone: (namespace: string) => void): Form<Values> {
  const { namespaces } = useConsole().api.client;
  const queries = useQueryClient();
  const recordWrite = useOwnWrite();
  return useForm({
    fields: FIELDS,
    stored: storedOf(about),
    read: async ({ namespace }) => storedOf((await namespaces.get(namespace.trim(), LATEST)).data),
    validate: ({ namespace }) => ({ namespace: namespaceError(namespace.trim()) }),
    write: async ({ changes: { description, owner }, values, options }) => {
      const namespace = values.namespace.trim();
      const { data, meta } = await namespaces.put(namespace, { description: description?.trim(), owner: owner?.trim() }, options);
      recordWrite(meta, { namespace, revisions: [], record: data });
      refreshAfterWrite(queries, [namespace]);
    },
    onDone: (_, { namespace }) => onDone(namespace.trim()),
  });
}

export function NamespaceFields({ form }: { readonly form: Form<Values> }): ReactElement {
  return (
    <>
      <TextAreaField {...form.field('description')} label="What is it for? (optional)" rows={3} maxLength={2000} />
      <TextField {...form.field('owner')} label="Who is responsible for it? (optional)" maxLength={200} />
    </>
  );
}
