import { count, number } from './words.ts';

const texts = (n: number): string => count(n, 'text', 'texts');

/** Texts of the dialog that erases a text from messages. */
export const redactionText = {
  title: 'Redact a text',
  lead: 'Masks a text, such as a pasted password, in all messages, change requests, descriptions and audit events. Values are not changed. This cannot be undone.',
  text: 'Text to erase',
  textHint: (min: number) => `At least ${min} characters. The match is exact, including case.`,
  find: 'Find',
  found: (n: number) => (n === 0 ? 'Not found. Redacting still removes old copies from the files of the nodes.' : `Found in ${texts(n)}`),
  place: (kind: string, namespace: string | null, n: number) => `${kind}${namespace === null ? '' : ` of ${namespace}`}: ${number(n)}`,
  kinds: {
    history: 'History',
    audit: 'Audit log',
    'change-request': 'Change requests',
    description: 'Descriptions',
    'policy-or-rule': 'Policies and access rules',
  },
  submit: (n: number) => `Redact ${texts(n)}`,
  working: 'Working…',
  failed: 'The request failed',
  done: (n: number) => `${texts(n)} redacted`,
  doneHint: 'The nodes now scrub their files. Change a leaked credential: older backups and the receivers of webhooks still have it.',
} as const;
