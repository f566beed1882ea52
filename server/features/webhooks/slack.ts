/** The text of Slack messages. */
import type { Message } from './message.ts';

/** Slack accepts one message per second, and may hide those of a burst. */
export const SLACK_PAUSE_MS = 1_000;
/** Slack recommends this limit for the text of a message. */
export const SLACK_CHARS_MAX = 4_000;
const KEYS_SHOWN = 10;

const escapeMarkup = (text: string): string => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
/** Slack has no escape for formatting, mentions and bare links, but leaves inline code alone. */
const inlineCode = (text: string): string => `\`${escapeMarkup(text).replaceAll('`', "'").replaceAll(/\s+/g, ' ')}\``;

/** @param title the title of the event's change request */
export function slackLine({ type, data: { namespace, key, changes = [], actor, message, url } }: Message, title: string | null): string {
  const keys = changes.map((change) => change.key).filter((one) => one !== null);
  const names = [namespace, key, ...keys.slice(0, KEYS_SHOWN), title].filter((name) => name !== null).map(inlineCode);
  const more = keys.length > KEYS_SHOWN ? [`and ${keys.length - KEYS_SHOWN} more`] : [];
  return (
    [`<${escapeMarkup(url)}|${type}>`, ...names, ...more, `by ${inlineCode(actor)}`].join(' ') +
    (message === '' ? '' : `: ${inlineCode(message)}`)
  );
}
