'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import { Copy } from 'lucide-react';
import { type ReactElement, useRef, useState } from 'react';
import { showAcknowledged } from '../shell/writes/show-acknowledged.ts';
import { useIdempotent } from '../shell/writes/use-idempotent.ts';
import { keys } from '../shell/queries/keys.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { usePolicies } from '../policies/environment.tsx';
import { errorText } from '../shell/field-errors.ts';
import { paths } from '../shell/paths.ts';
import { agentExamplesOf } from './agent-examples.ts';
import { MissingSecrets } from './missing-secrets.tsx';
import { snippetsOf } from './code-snippets.ts';
import { Button, buttonStyle } from '../ui/button.tsx';
import { copyText } from '../ui/copy-text.ts';
import { Dialog, DialogBody } from '../ui/dialog.tsx';
import { NativeSelect, TextInput } from '../ui/field.tsx';
import { CheckField, Options } from '../ui/form-fields.tsx';
import { Link } from '../ui/link.tsx';
import { Notice } from '../ui/notice.tsx';
import { Tabs } from '../ui/tabs.tsx';
import { useHydrated } from '../ui/use-hydrated.ts';
import { keyPrefixBelow } from '../../lib/contract/coverage.ts';
import { mayRevealInherited, revealFields } from '../../lib/contract/restricted.ts';
import { useIsClusterAdmin } from '../shell/permissions.ts';
import { fullClient } from '../../lib/client/create-client.ts';
import { joinTruncated } from '../../lib/kernel/truncate.ts';
import { PoliciesNotice } from '../policies/policies-notice.tsx';

const PATTERNS_SHOWN_MAX = 8;

const TAB_LABELS = {
  run: 'confman run',
  render: 'confman render',
  agent: 'confman agent',
  curl: 'curl',
  client: 'Node.js client',
} as const;

const TAB_HINTS = {
  run: 'Replace env with your command. It gets the values as environment variables, and restarts when they change.',
  render: 'Writes app.conf from your Liquid template, and again when its values change.',
  agent:
    'Serves the values on 127.0.0.1:8500 to any language, also to Consul libraries. Fill in your application’s health check, and the time that it may take to start. The code below gets every change, and joins rollouts.',
  curl: 'Returns all values as JSON, inherited ones too.',
  client: 'Install @confman/client (npm run package builds it), save this as app.mjs, and run node app.mjs.',
} as const;

interface ConnectDialogProps {
  readonly environments: readonly string[];
  readonly onClose: () => void;
}

/** Snippets that read an environment. Administrators can create a key for them on the spot. */
export function ConnectDialog({ environments, onClose }: ConnectDialogProps): ReactElement {
  const {
    api: { client },
    command,
    session,
  } = useConsole();
  const isAdmin = useIsClusterAdmin();
  const queries = useQueryClient();
  const field = useRef<HTMLInputElement>(null);
  const [namespace, setNamespace] = useState(environments[0] ?? '');
  const [apiKeys, setApiKeys] = useState<ReadonlyMap<string, string>>(new Map());
  const key = apiKeys.get(namespace) ?? '';
  const setKey = (next: string): void => setApiKeys((before) => new Map(before).set(namespace, next));
  const { restricted, sources, reveals, setReveals } = useReveal(namespace);
  const policies = usePolicies([namespace]);
  const [uncopied, setUncopied] = useState<readonly string[]>([]);
  const idempotent = useIdempotent();
  const create = useMutation({
    mutationFn: async () => {
      const { data } = await idempotent([namespace, reveals, sources], async (options) => {
        // A retry needs the same name.
        const name = `${namespace.replaceAll('/', '-').slice(-40)}-${options.idempotencyKey.slice(0, 8)}`;
        return fullClient(client).keys.create(
          { name, role: 'viewer', scope: [namespace], ...(reveals === true ? revealFields({ reveal: true, revealSources: sources }) : {}) },
          options,
        );
      });
      void showAcknowledged(queries, keys.apiKeys());
      if (data.secret === null)
        throw new Error(
          `The API key ${data.name} was created, but its secret was lost with an earlier response. Revoke it under API keys, and create another one.`,
        );
      setKey(data.secret);
      return data.secret;
    },
    onSuccess: (secret) => setUncopied((before) => [...before, secret]),
  });
  const snippets = snippetsOf({
    endpoint: useHydrated() ? location.origin : '',
    command,
    namespace,
    key,
    skipsRestricted: reveals === false,
  });
  const losesSecret = create.isPending || uncopied.length > 0;
  return (
    <Dialog open losesSecret={losesSecret} onOpenChange={onClose} initialFocus={field} size="medium" title="Connect an application">
      <DialogBody className="flex flex-col gap-3">
        <h3 className="font-semibold">1. Set the credentials</h3>
        <PoliciesNotice policies={policies} />
        {reveals === null ? null : (
          <RevealOffer
            patterns={restricted}
            sources={sources}
            hasPermission={[namespace, ...sources].every((one) => mayRevealInherited(session.grants, namespace, one))}
            reveals={reveals}
            locked={create.isPending || create.data === key}
            onChange={isAdmin ? setReveals : null}
          />
        )}
        <div className="flex flex-wrap gap-2">
          <NativeSelect
            aria-label="Environment"
            value={namespace}
            onChange={(event) => setNamespace(event.target.value)}
            className="w-auto max-w-full"
          >
            <Options values={environments} />
          </NativeSelect>
          <TextInput
            ref={field}
            aria-label="API key"
            placeholder="Paste an API key"
            value={key}
            spellCheck={false}
            onChange={(event) => setKey(event.target.value.trim())}
            className="min-w-48 flex-1"
          />
          {isAdmin ? (
            <Button variant="primary" disabled={!policies.isLoaded || create.isPending || key !== ''} onClick={() => create.mutate()}>
              Create read-only key
            </Button>
          ) : session.actor.kind === 'person' ? (
            <Link href={paths.ownKeys} target="_blank" className={buttonStyle()}>
              Get a personal access token
            </Link>
          ) : null}
        </div>
        <MissingSecrets namespace={namespace} />
        {create.error === null ? null : <Notice variant="bad" live="assertive" title={errorText(create.error)} />}
        {create.data === key ? <Notice variant="info" live="polite" title={newKeyHint(reveals)} /> : null}
        <CodeBlock name="credentials" code={snippets.credentials} onCopied={() => setUncopied(uncopied.filter((one) => one !== key))} />
        <h3 className="mt-2 -mb-2 font-semibold">2. Read the configuration</h3>
        <Snippets snippets={snippets} namespace={namespace} />
      </DialogBody>
    </Dialog>
  );
}

interface Reveal {
  /** Patterns that restrict keys of the namespace or of its sources. */
  readonly restricted: readonly string[];
  /** Its sources that restrict keys. An API key has to name them. */
  readonly sources: readonly string[];
  /** Whether its API key is to have the reveal permission; null if nothing is restricted. */
  readonly reveals: boolean | null;
  readonly setReveals: (reveals: boolean) => void;
}

function useReveal(namespace: string): Reveal {
  const { byPath } = usePolicies([namespace]);
  const layers = [namespace, ...(byPath.get(namespace)?.inherits ?? [])];
  const patternsOf = (layer: string): readonly string[] =>
    [...byPath].flatMap(([path, { restricted = [] }]) => {
      const prefix = keyPrefixBelow(path, layer);
      return prefix === null ? [] : restricted.map((pattern) => prefix + pattern);
    });
  const patterns = layers.flatMap(patternsOf);
  const [revealChoices, setRevealChoices] = useState<ReadonlyMap<string, boolean>>(new Map());
  return {
    restricted: [...new Set(patterns)],
    sources: layers.slice(1).filter((source) => patternsOf(source).length > 0),
    reveals: patterns.length === 0 ? null : revealChoices.get(namespace) !== false,
    setReveals: (reveals) => setRevealChoices((before) => new Map(before).set(namespace, reveals)),
  };
}

interface RevealOfferProps extends Pick<Reveal, 'sources'> {
  readonly patterns: readonly string[];
  readonly reveals: boolean;
  /** Whether the user has the reveal permission, and so can give it to a token. */
  readonly hasPermission: boolean;
  /** Whether the API key exists, and can no longer be changed. */
  readonly locked: boolean;
  /** Null for a user who cannot create API keys. */
  readonly onChange: ((reveals: boolean) => void) | null;
}

function RevealOffer({ patterns, sources, reveals, hasPermission, locked, onChange }: RevealOfferProps): ReactElement {
  const naming = sources.length === 0 ? '' : `, and name the sources ${sources.join(', ')}`;
  const advice = hasPermission
    ? `When you create the token, select “May reveal restricted values”${naming}. Without that, the application cannot start.`
    : 'You lack the reveal permission, which the application needs to start. Ask an administrator for an API key that has it.';
  return (
    <Notice
      variant={reveals && hasPermission ? 'info' : 'warn'}
      className="wrap-anywhere"
      title={`Restricted here: ${joinTruncated(patterns, PATTERNS_SHOWN_MAX)}`}
    >
      {onChange === null ? advice : reveals ? null : 'The application starts without these keys: the code below leaves them out.'}
      {onChange === null ? null : (
        <fieldset disabled={locked}>
          <CheckField checked={reveals} onChange={onChange}>
            May reveal restricted values
          </CheckField>
        </fieldset>
      )}
    </Notice>
  );
}

function Snippets({ snippets, namespace }: { readonly snippets: ReturnType<typeof snippetsOf>; readonly namespace: string }): ReactElement {
  const [tab, setTab] = useState<keyof typeof TAB_LABELS>('run');
  return (
    <Tabs
      label="2. Read the configuration"
      value={tab}
      onChange={setTab}
      tabs={(['run', 'render', 'agent', 'curl', 'client'] as const).map((value) => ({
        value,
        label: TAB_LABELS[value],
        content: (
          <>
            <CodeBlock name={TAB_LABELS[value]} code={snippets[value]} />
            <p className="mt-2 text-sm text-ink-soft">{TAB_HINTS[value]}</p>
            {value === 'agent' ? <AgentExample namespace={namespace} /> : null}
          </>
        ),
      }))}
    />
  );
}

function AgentExample({ namespace }: { readonly namespace: string }): ReactElement {
  const examples = agentExamplesOf(namespace);
  const [language, setLanguage] = useState<keyof typeof examples>('Python');
  return (
    <div className="mt-3 flex flex-col items-start gap-2 [&>figure]:w-full">
      <NativeSelect
        aria-label="Language"
        value={language}
        onChange={(event) => setLanguage(event.target.value as typeof language)}
        className="w-auto"
      >
        <Options values={Object.keys(examples)} />
      </NativeSelect>
      <CodeBlock name={`${language} example`} code={examples[language]} />
    </div>
  );
}

function CodeBlock({ name, code, onCopied }: Readonly<{ name: string; code: string; onCopied?: () => void }>): ReactElement {
  return (
    <figure aria-label={name} className="flex items-start gap-2 rounded-md border bg-sunken p-2 pl-3">
      <pre className="min-w-0 flex-1 py-1 font-mono text-xs leading-5 break-words whitespace-pre-wrap select-all">{code}</pre>
      <Button size="sm" aria-label={`Copy ${name}`} onClick={() => void copyText(code, onCopied)}>
        <Copy aria-hidden />
        Copy
      </Button>
    </figure>
  );
}

function newKeyHint(reveals: boolean | null): string {
  return `This key is shown only once. It can read this environment and any namespace below it${
    reveals === null ? '' : `, ${reveals ? 'including' : 'except'} its restricted values`
  }, and can be revoked under API keys.`;
}
