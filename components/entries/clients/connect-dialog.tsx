'use client';

import { useMutation } from '@tanstack/react-query';
import { Copy } from 'lucide-react';
import type { ReactElement } from 'react';
import { useRef, useState } from 'react';
import { useConsole } from '../../shell/console-provider.tsx';
import { useMayAct } from '../../shell/use-may-act.ts';
import { text } from '../../catalogue.ts';
import { restrictedText } from '../../catalogue/restricted.ts';
import { serviceText } from '../../catalogue/service.ts';
import { usePolicies } from '../../policies/environment.tsx';
import { paths } from '../../shell/paths.ts';
import { snippetsOf } from './code-snippets.ts';
import { Button, buttonStyle } from '../../ui/button.tsx';
import { copyText } from '../../ui/copy-text.ts';
import { Dialog, DialogBody } from '../../ui/dialog.tsx';
import { NativeSelect, TextInput } from '../../ui/field.tsx';
import { CheckField } from '../../ui/form-fields.tsx';
import { Link } from '../../ui/link.tsx';
import { Notice } from '../../ui/notice.tsx';
import { Tabs } from '../../ui/tabs.tsx';
import { useHydrated } from '../../ui/use-hydrated.ts';
import { keyPrefixBelow } from '../../../lib/contract/coverage.ts';

const words = serviceText.connect;

/** Snippets that read an environment. Administrators can create a key for them on the spot. */
export function ConnectDialog({
  environments,
  onClose,
}: {
  readonly environments: readonly string[];
  readonly onClose: () => void;
}): ReactElement {
  const {
    reader: { client },
    command,
    session,
  } = useConsole();
  const administers = useMayAct();
  const field = useRef<HTMLInputElement>(null);
  const [namespace, setNamespace] = useState(environments[0] ?? '');
  const [apiKeys, setApiKeys] = useState<ReadonlyMap<string, string>>(new Map());
  const key = apiKeys.get(namespace) ?? '';
  const setKey = (next: string): void => setApiKeys((before) => new Map(before).set(namespace, next));
  const { restricted, reveals, setReveals } = useReveal(namespace);
  const create = useMutation({
    mutationFn: async () => {
      const { data } = await client.keys.create({
        name: `${namespace.replaceAll('/', '-').slice(-40)}-${Date.now().toString(36)}`,
        role: 'viewer',
        scope: [namespace],
        ...(reveals === true ? { reveal: true } : {}),
      });
      setKey(data.secret ?? '');
      return data.secret;
    },
  });
  const snippets = snippetsOf({
    endpoint: useHydrated() ? location.origin : '',
    command,
    namespace,
    key,
    skipsRestricted: administers && reveals === false,
  });
  return (
    <Dialog open onOpenChange={onClose} initialFocus={field} size="medium" title={words.title}>
      <DialogBody className="flex flex-col gap-3">
        <h3 className="font-semibold">{words.credentials}</h3>
        <div className="flex flex-wrap gap-2">
          <NativeSelect
            aria-label={words.environment}
            value={namespace}
            onChange={(event) => setNamespace(event.target.value)}
            className="w-auto max-w-full"
          >
            {environments.map((each) => (
              <option key={each}>{each}</option>
            ))}
          </NativeSelect>
          <TextInput
            ref={field}
            aria-label={words.key}
            placeholder={words.paste}
            value={key}
            spellCheck={false}
            onChange={(event) => setKey(event.target.value.trim())}
            className="min-w-48 flex-1"
          />
          {administers ? (
            <Button look="primary" disabled={create.isPending || key !== ''} onClick={() => create.mutate()}>
              {words.createKey}
            </Button>
          ) : session.actor.kind === 'person' ? (
            <Link href={paths.ownKeys} target="_blank" className={buttonStyle()}>
              {words.personal}
            </Link>
          ) : null}
        </div>
        {reveals === null ? null : (
          <RevealOffer
            patterns={restricted}
            reveals={reveals}
            locked={create.isPending || create.data === key}
            onChange={administers ? setReveals : null}
          />
        )}
        {create.error === null ? null : <Notice look="bad" live="assertive" title={create.error.message} />}
        {create.data === key ? <Notice look="info" live="polite" title={words.once(reveals)} /> : null}
        <CodeBlock name="credentials" code={snippets.credentials} />
        <h3 className="mt-2 -mb-2 font-semibold">{words.read}</h3>
        <Snippets snippets={snippets} />
      </DialogBody>
    </Dialog>
  );
}

interface Reveal {
  /** Patterns that restrict keys of the namespace. */
  readonly restricted: readonly string[];
  /** Whether its API key is to have the reveal permission; null if nothing is restricted. */
  readonly reveals: boolean | null;
  readonly setReveals: (reveals: boolean) => void;
}

function useReveal(namespace: string): Reveal {
  const patterns = [...usePolicies()].flatMap(([path, policy]) => {
    const prefix = keyPrefixBelow(path, namespace);
    return prefix === null ? [] : (policy.restricted ?? []).map((pattern) => prefix + pattern);
  });
  const [chosen, setChosen] = useState<ReadonlyMap<string, boolean>>(new Map());
  return {
    restricted: [...new Set(patterns)],
    reveals: patterns.length === 0 ? null : chosen.get(namespace) === true,
    setReveals: (reveals) => setChosen((before) => new Map(before).set(namespace, reveals)),
  };
}

interface RevealOfferProps {
  readonly patterns: readonly string[];
  readonly reveals: boolean;
  /** Whether the API key exists, and can no longer be changed. */
  readonly locked: boolean;
  /** Null for a user who cannot create API keys. */
  readonly onChange: ((reveals: boolean) => void) | null;
}

function RevealOffer({ patterns, reveals, locked, onChange }: RevealOfferProps): ReactElement {
  return (
    <Notice look="warn" title={words.restricted(patterns)}>
      {onChange === null ? words.needsReveal : words.skipsRestricted}
      {onChange === null ? null : (
        <fieldset disabled={locked}>
          <CheckField checked={reveals} onChange={onChange}>
            {restrictedText.permission}
          </CheckField>
        </fieldset>
      )}
    </Notice>
  );
}

function Snippets({ snippets }: { readonly snippets: ReturnType<typeof snippetsOf> }): ReactElement {
  const [tab, setTab] = useState<keyof typeof words.tabs>('run');
  return (
    <Tabs
      label={words.read}
      value={tab}
      onChange={setTab}
      tabs={(['run', 'curl', 'client'] as const).map((value) => ({
        value,
        label: words.tabs[value],
        content: (
          <>
            <CodeBlock name={words.tabs[value]} code={snippets[value]} />
            <p className="mt-2 text-sm text-ink-soft">{words.hints[value]}</p>
          </>
        ),
      }))}
    />
  );
}

function CodeBlock({ name, code }: { readonly name: string; readonly code: string }): ReactElement {
  return (
    <figure aria-label={name} className="flex items-start gap-2 rounded-md border bg-sunken p-2 pl-3">
      <pre className="min-w-0 flex-1 py-1 font-mono text-xs leading-5 break-words whitespace-pre-wrap select-all">{code}</pre>
      <Button size="sm" aria-label={words.copy(name)} onClick={() => void copyText(code)}>
        <Copy aria-hidden />
        {text.copy}
      </Button>
    </figure>
  );
}
