/**
 * Rules for the names of namespaces, keys, groups and nodes. Names are case-sensitive and never changed. A name that breaks a rule is
 * refused, and the error states the rule.
 */
import { NAMESPACE_SEGMENTS_MAX } from './hierarchy.ts';
import { hasWildcard } from './scope.ts';

export const SEGMENT_CHARS_MAX = 63;
export const KEY_CHARS_MAX = 256;

/**
 * Id of the first API key of a cluster. Keys can be revoked but are never removed, so a cluster without a key with this id has no keys at
 * all.
 */
export const FIRST_KEY_ID = 'admin';

const SEGMENT_SOURCE = '[A-Za-z0-9][A-Za-z0-9._-]{0,62}';
const SEGMENT = new RegExp(`^${SEGMENT_SOURCE}$`);
const NAMESPACE = new RegExp(`^${SEGMENT_SOURCE}(?:/${SEGMENT_SOURCE}){0,${NAMESPACE_SEGMENTS_MAX - 1}}$`);
const NODE_ID = /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/;

// Matches keys that contain only letters, digits and common punctuation. Nearly all keys do, and they can skip the slower checks.
const PLAIN_KEY = /^[A-Za-z0-9_][A-Za-z0-9_.:-]*(?:\/[A-Za-z0-9_][A-Za-z0-9_.:-]*)*$/;
// Matches control, format, private-use and surrogate code points, and every separator except the plain space.
const UNPRINTABLE = /[\p{Cc}\p{Cf}\p{Co}\p{Cs}\p{Zl}\p{Zp}]|(?! )\p{Zs}|\p{Noncharacter_Code_Point}/u;
// Matches control characters, halves of surrogate pairs, and the two overrides, which show letters in another order than they have.
const NOT_IN_PROSE = /[\p{Cc}\p{Cs}\u202d\u202e]/u;

export const ACTOR_KINDS = ['person', 'key', 'workload', 'system'] as const;
export type ActorKind = (typeof ACTOR_KINDS)[number];

/** Returns the kind of actor that an id belongs to. */
export function actorKind(id: string): ActorKind {
  // A node's maintenance signs its commands with `system`.
  if (id === '' || id === 'system') return 'system';
  if (id.startsWith('person_')) return 'person';
  return id.startsWith('workload_') ? 'workload' : 'key';
}

/** The rule that a name breaks, in words for the person who has typed it; null for a valid name. */
export type NameViolation = string | null;

/** Checks a namespace, a path of 1 to 8 segments such as `teams/payments/prod`. */
export function namespaceError(name: string): NameViolation {
  if (NAMESPACE.test(name)) return null;
  if (name.length === 0) return 'a namespace may not be empty';
  const segments = name.split('/');
  if (segments.length > NAMESPACE_SEGMENTS_MAX)
    return `a namespace has at most ${NAMESPACE_SEGMENTS_MAX} segments, this one has ${segments.length}`;
  for (const segment of segments) {
    if (SEGMENT.test(segment)) continue;
    if (segment.length === 0) return 'a namespace has no empty segment: no leading, trailing or double "/"';
    if (segment.length > SEGMENT_CHARS_MAX)
      return `a segment of a namespace has at most ${SEGMENT_CHARS_MAX} characters, ${quote(segment)} has ${segment.length}`;
    if (!/^[A-Za-z0-9]/.test(segment))
      return `a segment of a namespace starts with a letter or digit (A-Z, a-z, 0-9), not ${quote(firstCodePoint(segment))}`;
    const invalid = /[^A-Za-z0-9._-]/u.exec(segment);
    if (invalid?.[0] === ' ') return 'names cannot contain spaces';
    return `a segment of a namespace may only have A-Z, a-z, 0-9, ".", "_" and "-", not ${quote(invalid?.[0] ?? segment)}`;
  }
  return null;
}

/** Checks a key. It has 1 to 256 characters (code points) of printable Unicode in NFC, and follows the rules of a relative path. */
export function keyError(name: string): NameViolation {
  if (name.length <= KEY_CHARS_MAX && PLAIN_KEY.test(name)) return null;
  if (name.length === 0) return 'a key may not be empty';
  const bad = UNPRINTABLE.exec(name);
  if (bad !== null) return `a key may only have printable characters; ${codePointName(bad[0])} at position ${bad.index + 1} is not`;
  const length = codePointCount(name);
  if (length > KEY_CHARS_MAX) return `a key has at most ${KEY_CHARS_MAX} characters, this one has ${length}`;
  if (name !== name.normalize('NFC')) return 'a key must be in Unicode normalization form C (NFC)';
  if (name.startsWith(' ') || name.endsWith(' ')) return 'a key may not start or end with a space';
  if (name.startsWith('/') || name.endsWith('/')) return 'a key may not start or end with "/"';
  if (name.includes('//')) return 'a key may not contain "//"';
  const dots = name.split('/').find((segment) => segment === '.' || segment === '..');
  if (dots !== undefined) return `a key may not have the segment ${quote(dots)}`;
  return null;
}

/** Checks the name of a node, such as `n1`. */
export function nodeIdError(name: string): NameViolation {
  return NODE_ID.test(name) ? null : 'a node name is a letter or digit, then at most 62 of A-Z, a-z, 0-9, ".", "_" and "-"';
}

/** Checks the address of a peer port, such as `node1.example.com:6101` or `[::1]:6101`. */
export function hostPortError(text: string): NameViolation {
  const match = /^(?:\[[0-9A-Fa-f:.]+(?:%[\w.]+)?\]|[A-Za-z0-9](?:[A-Za-z0-9._-]*[A-Za-z0-9])?):(\d{1,5})$/.exec(text);
  const port = Number(match?.[1]);
  if (match !== null && text.length <= 300 && port >= 1 && port <= 65_535) return null;
  return 'an address is host:port, such as 127.0.0.1:6101 or [::1]:6101, with a port from 1 to 65535';
}

/** Checks the base URL of a node, such as `https://node1.example.com:8443`. Nothing may follow the port. */
export function baseUrlError(text: string): NameViolation {
  const error = 'a base URL is http://host:port or https://host:port, without a path or a trailing slash';
  if (text.length > 500 || !/^https?:\/\//.test(text) || !URL.canParse(text)) return error;
  return new URL(text).origin === text ? null : error;
}

/** Checks a short text that is shown in lists, such as the name of a key or an owner. */
export function labelError(text: string, charsMax: number): NameViolation {
  const bad = UNPRINTABLE.exec(text);
  return (
    lengthError(text, charsMax) ??
    (bad === null ? null : `it may only have printable characters; ${codePointName(bad[0])} at position ${bad.index + 1} is not`)
  );
}

/** Checks a text for a program, such as a query. It may have line breaks and tabs, but nothing that its author cannot see. */
export function codeError(text: string, charsMax: number): NameViolation {
  return labelError(onOneLine(text), charsMax);
}

/** Checks prose in any script, such as a message or a description. It may have line breaks and tabs. */
export function textError(text: string, charsMax: number): NameViolation {
  const line = onOneLine(text);
  const bad = NOT_IN_PROSE.exec(line);
  return (
    lengthError(line, charsMax) ??
    (bad === null
      ? null
      : `it may not have control characters or bidirectional overrides: remove ${codePointName(bad[0])} at position ${bad.index + 1}`)
  );
}

/** Checks prose that is required, such as a reason. Spaces, joiners and direction marks alone say nothing. */
export function filledTextError(text: string, charsMax: number): NameViolation {
  return /[^\s\p{Cf}]/u.test(text) ? textError(text, charsMax) : 'it may not be empty';
}

function onOneLine(text: string): string {
  return text.replaceAll(/\r\n|[\n\t]/g, ' ');
}

function lengthError(text: string, charsMax: number): NameViolation {
  return text.length > 2 * charsMax || codePointCount(text) > charsMax ? `it may have at most ${charsMax} characters` : null;
}

export function isNamespace(name: string): boolean {
  return namespaceError(name) === null;
}

export function isKey(name: string): boolean {
  return keyError(name) === null;
}

function codePointCount(text: string): number {
  let count = 0;
  for (const _ of text) count++;
  return count;
}

function firstCodePoint(text: string): string {
  return String.fromCodePoint(text.codePointAt(0) ?? 0);
}

function codePointName(character: string): string {
  const code = character.codePointAt(0) ?? 0;
  return `U+${code.toString(16).toUpperCase().padStart(4, '0')}`;
}

function quote(text: string): string {
  return JSON.stringify(text.length > 40 ? `${text.slice(0, 40)}…` : text);
}

/** Validates one element of a scope. */
export function scopeError(pattern: string): NameViolation {
  const sample = pattern.replaceAll(/(?<=^|\/)\*(?=\/|$)/g, 'x');
  return hasWildcard(sample) ? '"*" stands for one whole segment, as in */prod' : namespaceError(sample);
}
