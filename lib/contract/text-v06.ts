/**
 * Records that were stored up to 0.6.0 have some facts only in messages, titles and descriptions, and users may state a dependency in a
 * description. This is the one module that reads and writes that text. The formats are frozen.
 * `formerNameIn`, `sourceOf`, `messageText` and `withoutRequestNumber` also read new records, but only for display. So does `reachedOf`.
 */
import type { Dependency } from './change-requests.ts';
import type { AuditEvent, Revision } from './model.ts';
import { namespaceError } from './names.ts';

// ---------------------------------------------------------------- descriptions of change requests

const DEPENDENCY = /^Depends-On: (\S+) #([1-9]\d{0,8}) \(iteration ([1-9]\d?)\)\r?$/gm;
const KEEP_RESOLVED = /^Keep-Resolved-At: (\S+)\r?$/m;

/** The line of a description that states a dependency. */
export function dependencyLine({ namespace, number, iteration }: Dependency): string {
  return `Depends-On: ${namespace} #${number} (iteration ${iteration})`;
}

export function dependenciesOf(description: string): readonly Dependency[] {
  return [...description.matchAll(DEPENDENCY)].flatMap(([, namespace = '', number, iteration]) =>
    namespaceError(namespace) === null ? { namespace, number: Number(number), iteration: Number(iteration) } : [],
  );
}

/** Makes a description state exactly these dependencies. */
export function withDependencies(description: string, dependencies: readonly Dependency[]): string {
  const lines = dependencies.map(dependencyLine).join('\n');
  if (dependenciesOf(description).map(dependencyLine).join('\n') === lines) return description;
  return `${description.replaceAll(DEPENDENCY, '').trimEnd()}\n\n${lines}`.trim();
}

/**
 * The `dependsOn` of a request after a user has added lines to its description; undefined if there are none, or it has no such field.
 * A line replaces a dependency on another iteration of the same request. Removing a line removes no dependency.
 */
export function withAddedDependencies(
  old: { readonly description: string; readonly dependsOn?: readonly Dependency[] | undefined },
  description: string,
): Dependency[] | undefined {
  const oldLines = new Set(dependenciesOf(old.description).map(dependencyLine));
  const added = dependenciesOf(description).filter((one) => !oldLines.has(dependencyLine(one)));
  if (old.dependsOn === undefined || added.length === 0) return undefined;
  return [...new Map([...old.dependsOn, ...added].map((one) => [`${one.namespace} ${one.number}`, one])).values()];
}

/** Whether a user has caused a rollback whose step has no `cause`. */
export function isRollbackTextByUser(text: string, actor: string): boolean {
  return text.startsWith('requested by ') || text.startsWith(`${actor} `);
}

/** The numbers of a stage, which its step stores only as text. */
export function reachedOf(text: string): Readonly<Record<'instances' | 'total', number>> | undefined {
  const match = /^stage \d+ of \d+: (\d+) of (\d+) instances$/.exec(text);
  return match === null ? undefined : { instances: Number(match[1]), total: Number(match[2]) };
}

/** The `keepResolvedAt` of all deletions of a request. */
export function keepResolvedOf(description: string): string | undefined {
  return KEEP_RESOLVED.exec(description)?.[1];
}

/** Adds to a description the `keepResolvedAt` of the one that it replaces. */
export function withKeepResolved(description: string, oldDescription: string): string {
  const time = keepResolvedOf(oldDescription);
  if (time === undefined || keepResolvedOf(description) === time) return description;
  return `${description.replaceAll(new RegExp(KEEP_RESOLVED, 'gm'), '').trimEnd()}\n\nKeep-Resolved-At: ${time}`.trimStart();
}

// ---------------------------------------------------------------- titles and messages of writes

/** Starts the message of a write in which files change a type. */
export const RETYPE_MARK = '[types from files]';

/** Whether files gave a revision or an entry its type. */
export function isTypeFromFile({ typeOrigin, message }: Pick<Revision, 'typeOrigin' | 'message'>): boolean {
  return typeOrigin === undefined ? message.startsWith(RETYPE_MARK) : typeOrigin === 'file';
}

/** Starts a title or message with the mark. */
export function withRetypeMark(text: string): string {
  return text.startsWith(RETYPE_MARK) ? text : `${RETYPE_MARK} ${text}`.trim();
}

/** The parts of a request's title or description that state facts, with the line breaks around them. */
export function factRanges(text: string): readonly (readonly [start: number, end: number])[] {
  const lines = [...text.matchAll(DEPENDENCY), ...text.matchAll(/^Keep-Resolved-At: \d{4}-[\d:.T-]+Z(?:\/\.\.)?\r?$/gm)];
  const ranges = lines.map(({ index, 0: line }) => [index - 1, index + line.length + 1] as const);
  return text.startsWith(RETYPE_MARK) ? [[0, RETYPE_MARK.length], ...ranges] : ranges;
}

type Part = Readonly<Record<'index' | 'count', number>>;

/** The message of a write without the number that the publication of `request` has appended. */
export function withoutRequestNumber(message: string, request: number | null | undefined): string {
  const suffix = ` (#${request})`;
  return typeof request === 'number' && message.endsWith(suffix) ? message.slice(0, -suffix.length) : message;
}

/** Splits the message of a published request's write, `Title (part 1 of 2) (#12)`. */
export function parsePublishedMessage(message: string): { readonly title: string; readonly part: Part | undefined } {
  const suffix = /(?: \(part (\d+) of (\d+)\))? \(#\d+\)$/.exec(message);
  const part = suffix?.[1] === undefined ? undefined : { index: Number(suffix[1]), count: Number(suffix[2]) };
  return { title: message.slice(0, suffix?.index), part };
}

/** The former name in the console's message for a rename; empty if there is none. No field has it, so it is good only for a link. */
export function formerNameIn(messages: readonly string[], kind: 'namespace' | 'key', name: string): string {
  const [start, end] = [kind === 'key' ? 'Renamed ' : 'Renamed namespace ', ` to ${name}`];
  return messages.find((message) => message.startsWith(start) && message.endsWith(end))?.slice(start.length, -end.length) ?? '';
}

// ---------------------------------------------------------------- audit events

type EventText = Pick<AuditEvent, 'action' | 'message'>;

/** Number of an event's change request. The message of a request's or a rollout's event begins with `#12`. */
export function requestOf({ request, action, message }: EventText & { readonly request?: number | null | undefined }): number | undefined {
  return request ?? (/^(?:request|rollout)\./.test(action) ? Number.parseInt(message.slice(1), 10) : undefined);
}

/** Name of the access rule, user, API key, group or move that an event is about. Its message begins with that. */
export function subjectOf({ subject, action, message }: EventText & Pick<AuditEvent, 'subject'>): string {
  if (subject !== undefined) return subject;
  if (/^(?:person|user)\./.test(action)) return message.replace(/: groups .*/, '');
  return action.startsWith('key.') ? message.replace(/ \(.*/, '') : message.replace(/[ :].*/s, '');
}

/** Where the user's text begins in an event's message. What is before it states facts, as do the messages of other events. */
export function userTextOffset(action: string, message: string): number {
  if (/^(?:config|policy|message)\./.test(action)) return 0;
  return /^(?:request|rollout|access-rule)\./.test(action) && message.includes(': ') ? message.indexOf(': ') + 2 : message.length;
}

/** A stored message also counts the stages that added no instance, so the console names only the instances. */
export function messageText({ action, message }: EventText): string {
  return action === 'rollout.stage' ? message.replace(/stage \d+ of \d+:/, 'Reached') : message;
}

export type WriteSource = 'console' | 'cli' | 'sdk' | 'api';

/** Returns the program that has made a change. The console, the command line and the client identify themselves in the request id. */
export function sourceOf(requestId: string): WriteSource {
  const name = /^(console|cli|sdk)-/.exec(requestId)?.[1];
  return name === 'console' || name === 'cli' || name === 'sdk' ? name : 'api';
}

const SHARING_HEADLINE = 'Shared with ';

/** Whether an event is that of a policy which is weaker only because it shares its namespace. */
export function isSharing({ sharing, action, message }: EventText & Pick<AuditEvent, 'sharing'>): boolean {
  return action === 'policy.weakened' && (sharing ?? message.startsWith(SHARING_HEADLINE));
}

/**
 * First line of the message of a `policy.weakened` event. The user's message cannot pass for that of sharing.
 *
 * @param sharedWith null unless sharing is all that weakens the policy
 */
export function weakenedHeadline(sharedWith: string | null, userMessage: string): string {
  if (sharedWith !== null) return SHARING_HEADLINE + sharedWith;
  return userMessage.startsWith(SHARING_HEADLINE) ? 'Policy weakened' : '';
}
