import type { Rule, Subject, Violation } from './rule.ts';
import { isCode, isTest } from './source-tree.ts';

/**
 * Files that may be longer than LINES_MAX, up to LINES_MAX_ALLOWED, and the reason for each. A file that has one job may stay whole,
 * because dividing it would only spread its private parts over several files.
 */
export const LONG_FILES: Readonly<Record<string, string>> = {
  'lib/client/client.test.ts': 'the client as its callers know it, against one scripted server',
  'server/replica/loop/host.ts': 'one turn of the loop: its steps share the replicas, the disk queue and the order in which they run',
  'server/replica/group/group-replica.ts': 'one Raft group: every input and effect of its core, with its state machine and its clock',
};

const LINES_MAX = 400;
const LINES_MAX_ALLOWED = 600;

/** Returns the number of lines. A line break at the end does not begin another line. */
export function lineCount(text: string): number {
  return text === '' ? 0 : text.replace(/\n$/, '').split('\n').length;
}

/** Yields every match of a pattern with its line. */
function* matches(subject: Subject, applies: (path: string) => boolean, pattern: RegExp): Iterable<Violation> {
  for (const [path, text] of subject.tree) {
    if (!applies(path)) continue;
    for (const [at, line] of text.split('\n').entries()) {
      const match = pattern.exec(line);
      if (match !== null) yield { path, line: at + 1, what: `says "${match[0].trim()}".` };
    }
  }
}

function* tooLong({ tree }: Subject): Iterable<Violation> {
  for (const [path, text] of tree) {
    if (!isCode(path)) continue;
    const lines = lineCount(text);
    const limit = LONG_FILES[path] === undefined ? LINES_MAX : LINES_MAX_ALLOWED;
    if (lines > limit) yield { path, line: 0, what: `has ${lines} lines, more than ${limit}.` };
  }
}

function* needlessExceptions({ tree }: Subject): Iterable<Violation> {
  for (const path of Object.keys(LONG_FILES)) {
    const lines = lineCount(tree.get(path) ?? '');
    if (lines <= LINES_MAX) yield { path, line: 0, what: `has ${lines} lines and needs no exception.` };
  }
}

/** Matches citations of rules by number: `(E11)`, `(rules R10, R11)` or `rule T5`. */
const CITATION = /(?:\((?:rules? )?|\brules? )([A-Z]\d{1,2}(?:(?:, | and )[A-Z]\d{1,2})*)(?=[).,;:\s])/g;

function* rulesWithoutText({ tree }: Subject): Iterable<Violation> {
  const rows = new Set<string>();
  for (const [path, text] of tree)
    if (/^(?:server|testing)\/.*README\.md$/.test(path))
      for (const [, number = ''] of text.matchAll(/^\| ([A-Z]\d{1,2}) \|/gm)) rows.add(number);
  for (const [path, text] of tree) {
    if (!/^(?:server|testing|e2e)\/.*\.ts$/.test(path) || path.startsWith('testing/architecture/')) continue;
    for (const [at, line] of text.split('\n').entries()) {
      const cited = [...line.matchAll(CITATION)].flatMap(([, numbers = '']) => numbers.split(/, | and /));
      for (const number of cited)
        if (!rows.has(number)) yield { path, line: at + 1, what: `cites rule ${number}, which no README has a row for.` };
    }
  }
}

/** The commands whose output is a value, an export or a backup. */
const EXACT_OUTPUT = /\/(?:entries\/get|import-export\/export-document|render\/render|backup\/backup)\.ts$/;

function* printsPastOutput(subject: Subject): Iterable<Violation> {
  const isCli = (path: string): boolean => /^server\/cli\/.*\.ts$/.test(path) && !isTest(path) && path !== 'server/cli/output.ts';
  const isCommand = (path: string): boolean => isCli(path) && !/^server\/cli\/(?:io|main)\.ts$/.test(path);
  yield* matches(subject, isCommand, /\bprocess\.std(?:out|err)\b|\bconsole\.\w+\(|\bcreateOutputs\b|\\(?:u001b|u\{1b\}|x1b)/i);
  yield* matches(subject, (path) => isCli(path) && !EXACT_OUTPUT.test(path), /\bwriteExact\b/);
}

const inAllText = (path: string) => path !== 'package-lock.json' && path !== 'LICENSE';
// The patterns below are written so that they do not match themselves.
/** Rules for words and sizes. */
export const TEXT_RULES: readonly Rule[] = [
  {
    name: 'no-notes-to-self',
    instead: 'Do it now, or file an issue.',
    check: (subject) => matches(subject, inAllText, /\b(?:TO[D]O|FIX[M]E|XX[X]|HAC[K])\b/),
  },
  {
    name: 'no-test-left-out',
    instead: 'Every test runs, every time; one that cannot run here says why in a runIf.',
    check: (subject) =>
      matches(subject, isCode, /\b(?:test|it|describe|suite|bench)\.(?:on[l]y|ski[p]|ski[p]If|tod[o]|fixm[e]|fail[s]?)\b/),
  },
  {
    name: 'no-sleep-in-place-of-a-condition',
    instead: 'Wait for what you expect to see: expect.poll, or a locator.',
    check: (subject) => matches(subject, isCode, /\bwaitForTimeou[t]\b|\bretry:\s*[1-9]|\bretries:\s*[1-9]/),
  },
  {
    name: 'modules-are-not-replaced',
    instead: 'Files of tests share the modules of their process: hand in what is to be another one, or change it and change it back.',
    check: (subject) => matches(subject, isCode, /\bvi\.(?:moc[k]|doMoc[k]|resetModule[s])\b|\bprocess\.chdi[r]\b/),
  },
  {
    name: 'the-cli-prints-in-one-place',
    instead: 'Use write, writeJson or showStatus of io.stdout and io.stderr (server/cli/output.ts), which make control characters visible.',
    check: printsPastOutput,
  },
  {
    name: 'types-are-not-silenced',
    instead: 'Make the type true.',
    check: (subject) => matches(subject, isCode, /@ts-(?:ignor[e]|nochec[k])|\bas an[y]\s*[;,.)\]}]/),
  },
  {
    name: 'no-machine-paths',
    instead: 'A path of one machine says nothing on another: make it relative to the checkout.',
    check: (subject) => matches(subject, inAllText, /(?<![\w.~$}*/-])\/(?:roo[t]\b|(?:hom[e]|User[s])\/\w)/),
  },
  {
    name: 'sources-are-in-the-tree',
    instead: 'Say the fact itself, or name the page of docs/ that has it.',
    check: (subject) => matches(subject, inAllText, /\bspe[c](?:ification)? \d/),
  },
  {
    name: 'rules-have-a-text',
    instead: 'Give the rule a row, `| E1 | text | test |`, in the README of the module that it binds.',
    check: rulesWithoutText,
  },
  {
    name: 'files-stay-readable',
    instead:
      'Split it where it has a seam. If it is one thing, enter it in LONG_FILES (testing/architecture/text-rules.ts) with the reason.',
    check: tooLong,
  },
  {
    name: 'exceptions-are-needed',
    instead: 'Take it out of LONG_FILES (testing/architecture/text-rules.ts).',
    check: needlessExceptions,
  },
];
