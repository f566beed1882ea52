'use client';

import { Copy, Play, Square } from 'lucide-react';
import { type ReactElement, type SubmitEvent, useState } from 'react';
import { Button } from '../ui/button.tsx';
import { NativeSelect, TextInput } from '../ui/field.tsx';
import { Notice } from '../ui/notice.tsx';
import { Panel } from '../ui/page.tsx';
import { writeClipboard } from '../ui/copy-text.ts';
import { toast } from '../ui/toast.ts';
import { useHydrated } from '../ui/use-hydrated.ts';
import { plainText } from './doc-text.tsx';
import type { Operation, Parameter, Schema } from './openapi.ts';
import { type RequestDraft, type TriedRequest, curlOf, draftKey, prepareRequest, requestOf } from './request.ts';
import { exampleOf } from './schema-rows.ts';
import { Field, TextAreaField, IDENTIFIER_INPUT, Options } from '../ui/form-fields.tsx';

/** Operations that cannot be tried, because they would end the session of the page. */
const SESSION_OPERATIONS: ReadonlySet<string> = new Set(['signIn', 'signOut']);

export interface TryPanelProps {
  readonly operation: Operation;
  readonly schemas: Readonly<Record<string, Schema>>;
  readonly origin: string;
  readonly running: boolean;
  readonly onSend: (request: TriedRequest) => void;
  readonly onStop: () => void;
}

/** Form that sends or copies a real request. A request that changes something has to be confirmed. */
export function TryPanel({ operation, schemas, origin, running, onSend, onStop }: TryPanelProps): ReactElement {
  const [draft, setDraft] = useState<RequestDraft>(() => ({
    values: {},
    body: operation.body === null ? '' : JSON.stringify(exampleOf(operation.body, schemas), null, 2),
  }));
  const [error, setError] = useState<string | null>(null);
  const [requestToConfirm, setRequestToConfirm] = useState<TriedRequest | null>(null);
  const hydrated = useHydrated();
  const curl = curlOf(requestOf(operation, draft), origin, operation.right !== 'open');
  const change = (next: RequestDraft): void => {
    setDraft(next);
    setError(null);
    setRequestToConfirm(null);
  };
  const parametersIn = (where: 'path' | 'query' | 'header'): readonly Parameter[] =>
    operation.parameters.filter((each) => each.in === where);

  const submit = (event: SubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const prepared = prepareRequest(operation, draft);
    if (prepared.kind !== 'ready') {
      setError(prepared.kind === 'missing' ? `${prepared.name} is missing` : 'The body is not valid JSON.');
      return;
    }
    if (operation.method === 'GET') onSend(prepared.request);
    else setRequestToConfirm(prepared.request);
  };

  const renderInputs = (parameters: readonly Parameter[]): ReactElement[] =>
    parameters.map((parameter) => (
      <ParameterInput
        key={draftKey(parameter)}
        parameter={parameter}
        value={draft.values[draftKey(parameter)] ?? ''}
        onChange={(value) => change({ ...draft, values: { ...draft.values, [draftKey(parameter)]: value } })}
      />
    ));

  return (
    <Panel title="Try it">
      <form onSubmit={submit} noValidate className="flex flex-col gap-4">
        <div className="grid gap-3 empty:hidden sm:grid-cols-2">{renderInputs([...parametersIn('path'), ...parametersIn('query')])}</div>
        {operation.body === null ? null : (
          <TextAreaField
            label="Body"
            rows={Math.min(12, draft.body.split('\n').length + 1)}
            spellCheck={false}
            value={draft.body}
            onChange={(event) => change({ ...draft, body: event.target.value })}
            className="font-mono"
          />
        )}
        {parametersIn('header').length === 0 ? null : (
          <details>
            <summary className="w-fit rounded-sm text-sm text-accent">Headers</summary>
            <div className="mt-3 grid gap-3 sm:grid-cols-2">{renderInputs(parametersIn('header'))}</div>
          </details>
        )}
        {error === null ? null : <Notice variant="bad" live="assertive" title={error} />}
        {requestToConfirm === null ? null : (
          <Confirm
            request={requestToConfirm}
            onCancel={() => setRequestToConfirm(null)}
            onSend={() => {
              setRequestToConfirm(null);
              onSend(requestToConfirm);
            }}
          />
        )}
        {SESSION_OPERATIONS.has(operation.id) ? (
          <p className="text-sm text-ink-soft">
            You cannot try signing in or out here, because it would end your session. Copy the request as curl instead.
          </p>
        ) : (
          <div className="flex flex-wrap items-center gap-2">
            <Button type="submit" variant="primary" disabled={!hydrated || running || requestToConfirm !== null}>
              <Play aria-hidden />
              Send
            </Button>
            {running ? (
              <Button onClick={onStop}>
                <Square aria-hidden />
                Stop
              </Button>
            ) : null}
          </div>
        )}
        <Curl curl={curl} />
      </form>
    </Panel>
  );
}

interface ConfirmProps {
  readonly request: TriedRequest;
  readonly onCancel: () => void;
  readonly onSend: () => void;
}

/** Asks for confirmation before a request that changes something. */
function Confirm({ request, onCancel, onSend }: ConfirmProps): ReactElement {
  return (
    <Notice
      variant="warn"
      live="assertive"
      title="This request changes the cluster"
      actions={
        <>
          <Button size="sm" onClick={onCancel}>
            Cancel
          </Button>
          <Button size="sm" variant="danger" onClick={onSend}>
            Send request
          </Button>
        </>
      }
    >
      <span className="break-all">
        {request.method} {request.url} will be sent to this cluster, in your name.
      </span>
    </Notice>
  );
}

function Curl({ curl }: { readonly curl: string }): ReactElement {
  const copy = async (): Promise<void> => {
    if (await writeClipboard(curl)) toast({ title: 'Copied as curl', variant: 'ok' });
    else toast({ title: 'Your browser did not allow copying. Select the text and copy it.', variant: 'bad' });
  };
  return (
    <div>
      <div className="mb-1 flex items-center justify-between gap-2">
        <span className="text-sm font-medium">As curl</span>
        <Button size="sm" variant="quiet" onClick={() => void copy()}>
          <Copy aria-hidden />
          Copy as curl
        </Button>
      </div>
      <pre className="rounded-md border bg-sunken px-3 py-2 font-mono text-xs break-all whitespace-pre-wrap">{curl}</pre>
      <p className="mt-1 text-xs text-ink-faint">Set $CONFMAN_KEY to an API key first.</p>
    </div>
  );
}

interface ParameterInputProps {
  readonly parameter: Parameter;
  readonly value: string;
  readonly onChange: (value: string) => void;
}

function ParameterInput({ parameter, value, onChange }: ParameterInputProps): ReactElement {
  const { name, required, description, schema } = parameter;
  const choices = schema.enum?.map(String);
  return (
    <Field label={required ? name : `${name} (optional)`} hint={description === '' ? undefined : plainText(description)}>
      {(control) =>
        choices === undefined ? (
          <TextInput {...control} value={value} onChange={(event) => onChange(event.target.value)} {...IDENTIFIER_INPUT} />
        ) : (
          <NativeSelect {...control} value={value} onChange={(event) => onChange(event.target.value)}>
            <option value="">–</option>
            <Options values={choices} />
          </NativeSelect>
        )
      }
    </Field>
  );
}
