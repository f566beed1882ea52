/** What an instance reports about itself: its service, its traits, and why it has failed. */

export const SERVICE_HEADER = 'x-confman-service';
export const SERVICE_NAME = /^[\w.:@/+-]{1,128}$/;
/** The service of all instances that name none. Their API keys cannot identify a service, because a fleet may have one for each host. */
export const UNNAMED_SERVICE = 'unnamed';

/** A list of `TRAITS`, separated by commas. Nodes ignore those that they do not know. */
export const TRAITS_HEADER = 'x-confman-traits';
export const TRAITS = ['canary', 'health-check'] as const;
export type Trait = (typeof TRAITS)[number];

/** On a stream: the id under which the process requests permits. A process may have several streams of one namespace. */
export const PROCESS_HEADER = 'x-confman-process';

/** After a key rotation: the SHA-256 of the API key with which the instance has started, in hexadecimal. Its ids stay bound to that key. */
export const FIRST_KEY_HEADER = 'x-confman-first-key';

export const FAILURE_SOURCES = [
  'program',
  'apply',
  'variables',
  'template',
  'validate',
  'reload',
  'health-command',
  'health-function',
  'http-probe',
  'tcp-probe',
  'fetch',
  'application',
] as const;
export type FailureSource = (typeof FAILURE_SOURCES)[number];

export const SIGNAL_NAME = /^SIG[A-Z0-9]{2,9}$/;

/** What has failed, and how. It has no free text, because a program's output may quote a secret. */
export interface Failure {
  readonly source: FailureSource;
  readonly exitCode?: number | undefined;
  readonly signal?: string | undefined;
  /** Of an HTTP response. */
  readonly status?: number | undefined;
  readonly timedOut?: boolean | undefined;
}

/** Replicas store these texts in audit events, so a change needs a new command level. */
const SOURCE_LABELS: Readonly<Record<Exclude<FailureSource, keyof typeof SENTENCES>, string>> = {
  program: 'the program',
  apply: 'apply',
  variables: 'setting the variables',
  template: 'a template',
  validate: 'the validation',
  reload: 'the reload',
  'health-command': 'the health command',
  'health-function': 'the health function',
  'http-probe': 'the HTTP probe',
  'tcp-probe': 'the TCP probe',
};

const SENTENCES = {
  fetch: 'the application did not fetch the values from its agent; if it reads them only at its start, use confman run',
  application: 'the application rejected the values',
} as const;

function outcomeText({ exitCode, signal, status, timedOut }: Failure): string {
  if (timedOut === true) return 'timed out';
  if (signal !== undefined) return `was killed by ${signal}`;
  if (exitCode !== undefined) return `exited with code ${exitCode}`;
  return status === undefined ? 'failed' : `returned status ${status}`;
}

/** Such as "the HTTP probe returned status 500". */
export function failureText(failure: Failure): string {
  const { source } = failure;
  return source === 'fetch' || source === 'application' ? SENTENCES[source] : `${SOURCE_LABELS[source]} ${outcomeText(failure)}`;
}

/** A number of instances, or a percentage of a service such as `25%`. */
export type MaxUnavailable = number | string;
export const MAX_UNAVAILABLE_DEFAULT = '25%';

/** How many of a service's instances may switch at once. A percentage is rounded down, to at least one. */
export function unavailableLimit(max: MaxUnavailable, instances: number): number {
  return Math.max(1, typeof max === 'number' ? max : Math.floor((Number(max.slice(0, -1)) * instances) / 100));
}
