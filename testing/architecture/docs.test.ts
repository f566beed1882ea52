/** Checks that everything which the documents say about the source tree is true. */
import { existsSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { describe, expect, test } from 'vitest';
import { isInCi } from '../../scripts/suites.mjs';
import { isCode, isTest, readTree, ROOT } from './source-tree.ts';

const tree = readTree();
const documents = [...tree].filter(([path]) => path.endsWith('.md'));
const TOP = /^(?:app|bench|components|docs|e2e|lib|scripts|server|testing\/[a-z]+)\//;

function textOf(path: string): string {
  const text = tree.get(path);
  if (text === undefined) throw new Error(`there is no ${path}`);
  return text;
}

function pathExists(path: string): boolean {
  return existsSync(posix.join(ROOT, path));
}

/** Yields the lines outside fenced and indented code. */
function* prose(text: string): Iterable<string> {
  let fenced = false;
  for (const line of text.split('\n')) {
    if (line.startsWith('```')) fenced = !fenced;
    else if (!fenced && !line.startsWith('    ')) yield line;
  }
}

/** Returns the anchor that common forges give to a heading. */
function anchorOf(heading: string): string {
  const plain = heading.replaceAll('`', '').trim().toLowerCase();
  return plain.replaceAll(/[^\p{L}\p{N} _-]/gu, '').replaceAll(' ', '-');
}

function anchorsOf(text: string): readonly string[] {
  return [...prose(text)].flatMap((line) => (/^#+ /.test(line) ? [anchorOf(line.replace(/^#+ /, ''))] : []));
}

/** Returns a link that leads nowhere, or null. */
function brokenLink(from: string, target: string): string | null {
  if (/^[a-z]+:/.test(target)) return null;
  const [path = '', anchor] = target.split('#');
  const file = path === '' ? from : posix.normalize(posix.join(posix.dirname(from), path));
  if (!pathExists(file)) return `${from}: ${target}`;
  return anchor === undefined || anchorsOf(textOf(file)).includes(anchor) ? null : `${from}: ${target}`;
}

/** Yields the tests that a line names in the form `file.test.ts` "name", "name". */
function* testsNamed(from: string, line: string): Iterable<{ readonly file: string; readonly name: string }> {
  let file: string | null = null;
  for (const match of line.matchAll(/`([^`]+)`|"([^"]+)"/g)) {
    const [, code, name] = match;
    if (code !== undefined) {
      const path = TOP.test(code) ? code : posix.join(posix.dirname(from), code);
      file = /(?:\.test|\.spec|-suite)\.ts$/.test(path) && tree.has(path) ? path : null;
    } else if (file !== null && name !== undefined) yield { file, name };
  }
}

/** Returns the rows of the tables whose last column is headed "Test" or "Tests", with the test files that they cite. */
function promisesIn(from: string, text: string): { readonly row: string; readonly cited: readonly string[] }[] {
  const rows = [...text.matchAll(/^\|.*\| Tests? \|\n\|[-|: ]+\n((?:\|.*\n)+)/gm)].flatMap(([, body = '']) => body.trimEnd().split('\n'));
  const folder = `${posix.dirname(from)}/`;
  return rows.map((row) => {
    const names = [...row.matchAll(/[`[]([\w./-]+(?:\.test|\.spec|-suite)\.tsx?)[`\]]/g)].map(([, name = '']) => name);
    const cited = names.flatMap((name) =>
      TOP.test(name) ? [name] : [...tree.keys()].filter((path) => path === posix.join(folder, name) || path.endsWith(`/${name}`)),
    );
    return { row: `${from}: ${row.slice(0, 80)}`, cited };
  });
}

/** Returns the first group of every match in the prose of the chosen documents. */
function matchesIn(chosen: RegExp, pattern: RegExp): { readonly from: string; readonly match: string }[] {
  return documents
    .filter(([from]) => chosen.test(from))
    .flatMap(([from, text]) => [...[...prose(text)].join('\n').matchAll(pattern)].map(([, match = '']) => ({ from, match })));
}

/** Returns the first group of every match in the sources below a folder. */
function declaredIn(folder: string, pattern: RegExp): string[] {
  return [...tree]
    .filter(([path]) => path.startsWith(folder) && isCode(path) && !isTest(path))
    .flatMap(([, text]) => [...text.matchAll(pattern)].map(([, name = '']) => name));
}

describe('documents', () => {
  test('link to files and headings that exist', () => {
    const broken = documents.flatMap(([from, text]) =>
      [...prose(text)].flatMap((line) =>
        [...line.matchAll(/\]\(([^)\s]+)\)/g)].flatMap(([, target = '']) => brokenLink(from, target) ?? []),
      ),
    );
    expect(broken).toEqual([]);
    expect(documents.length).toBeGreaterThan(20);
  });

  test('name files and folders that exist', () => {
    const missing = documents.flatMap(([from, text]) =>
      [...prose(text)].flatMap((line) =>
        [...line.matchAll(/`([^`\s]+)`/g)].flatMap(([, path = '']) =>
          TOP.test(path) && !/[*{}<>…[]/.test(path) && !pathExists(path) ? [`${from}: ${path}`] : [],
        ),
      ),
    );
    expect(missing).toEqual([]);
  });

  test('name no source file by a short path that no file ends in', () => {
    const paths = [...tree.keys()].map((path) => `/${path}`);
    const named = matchesIn(/^(?!docs\/(?:guides|operating|reference)\/)/, /`([\w-]+(?:\/[\w-]+)*(?:\.[a-z]+)*\.tsx?)`/g);
    expect(named.filter(({ match }) => !/[A-Z]{4}/.test(match) && !paths.some((path) => path.endsWith(`/${match}`)))).toEqual([]);
    expect(named.length).toBeGreaterThan(100);
  });

  test('name tests that exist, word for word', () => {
    const named = documents.flatMap(([from, text]) => [...prose(text)].flatMap((line) => [...testsNamed(from, line)]));
    const absent = named.filter(({ file, name }) => !textOf(file).includes(name));
    expect(absent).toEqual([]);
    expect(named.length).toBeGreaterThan(10);
  });

  test('cite a test that CI runs for every promise', () => {
    // The README of a module may name the tests beside it by their titles alone.
    const rows = documents.flatMap(([from, text]) =>
      promisesIn(from, text).filter(({ cited }) => from === 'e2e/EVIDENCE.md' || cited.length > 0),
    );
    expect(
      rows.filter(({ cited }) => !cited.some(isInCi)),
      'cite another test, or give one the suffix .ci',
    ).toEqual([]);
    expect(rows.length).toBeGreaterThan(100);
  });

  test('list exactly the existing metrics in docs/reference/metrics.md', () => {
    const sources = [
      'server/node/metrics.ts',
      'server/replica/cluster/metrics.ts',
      'server/libraries/metrics/api-metrics.ts',
      'server/main/certificate-watch.ts',
      'server/main/overload-watch.ts',
      'server/main/disk-watch.ts',
      'server/engine/reason-sample.ts',
      'server/features/webhooks/health.ts',
    ]
      .map(textOf)
      .join('\n');
    const exported = [...sources.matchAll(/(?:name: |(?:gauge|counter)\(\s*)'(confman_[a-z_]+)'/g)].map(([, name]) => name);
    const documented = [...textOf('docs/reference/metrics.md').matchAll(/`(confman_(?!shared_log)[a-z_]+)`/g)].map(([, name]) => name);
    expect(exported.length).toBeGreaterThan(20);
    expect(new Set(documented)).toEqual(new Set(exported));
  });

  test('list exactly the existing metrics of an external log', () => {
    const exported = [...textOf('server/external-log/log-status.ts').matchAll(/'(confman_shared_log_[a-z_]+)'/g)].map(([, name]) => name);
    const documented = [...textOf('docs/reference/metrics.md').matchAll(/`(confman_shared_log_[a-z_]+)`/g)].map(([, name]) => name);
    expect(exported.length).toBeGreaterThan(5);
    expect(new Set(documented)).toEqual(new Set(exported));
  });

  test('have a section for every alert, and describe the metrics that it uses', () => {
    const rules = textOf('deploy/prometheus/alerts.yaml').split('- alert: ').slice(1);
    const links = rules.map((rule) => /runbook_url: (\S+#\S+)/.exec(rule)?.[1] ?? 'missing');
    expect(links.flatMap((link) => brokenLink('README.md', link) ?? [])).toEqual([]);
    const metrics = rules.flatMap((rule) => rule.match(/confman_[a-z_]+/g) ?? []);
    expect(metrics.filter((name) => !documents.some(([, text]) => text.includes(`\`${name}\``)))).toEqual([]);
    expect(rules.length).toBeGreaterThan(10);
  });

  test('list every warning of the status, which has an alert or a stated reason why not', () => {
    const union = /interface Warning [^]*?;/.exec(textOf('lib/contract/cluster.ts'))?.[0] ?? '';
    const codes = [...union.matchAll(/'([a-z-]+)'/g)].map(([, code = '']) => code);
    const rules = textOf('deploy/prometheus/alerts.yaml');
    /** Warnings whose alerts read a metric of their own. */
    const metrics: Readonly<Record<string, string>> = {
      'certificate-expiring': 'confman_certificate_expiry_timestamp_seconds',
      'replica-not-compared': 'confman_state_comparisons_missed',
      'rollout-paused': 'confman_rollouts{state="paused"}',
      'state-nearly-full': 'confman_state_bytes',
      'webhook-failing': 'confman_webhooks{state=~"failing',
      'webhook-paused': 'paused-after-',
    };
    const expressions = rules.match(/expr: .*/g)?.join('\n') ?? '';
    const exceptions = /Every warning has an \[alert.*/.exec(textOf('docs/operating/monitoring.md'))?.[0] ?? '';
    expect(codes.filter((code) => !expressions.includes(metrics[code] ?? code) && !exceptions.includes(`\`${code}\``))).toEqual([]);
    const listed = /These codes are only warnings.*/.exec(textOf('docs/operating/troubleshooting.md'))?.[0] ?? '';
    const patterns = [...listed.matchAll(/`([a-z*]+-[a-z*-]+)`/g)].map(([, code = '']) => new RegExp(`^${code.replace('*', '.+')}$`));
    expect(codes.filter((code) => !patterns.some((pattern) => pattern.test(code)))).toEqual([]);
    expect(codes.length).toBeGreaterThan(10);
  });

  test('name a version or command level instead of "this release"', () => {
    // The CLI reference means version tokens.
    const pages = /^(?:README|docs\/(?!internals|reference\/cli))/;
    expect(matchesIn(pages, /\b(this (?:release|version)|(?:earlier|older|previous|next) releases?)\b/gi)).toEqual([]);
  });

  test('list every resource and method of the client', () => {
    const rows = textOf('docs/reference/client.md').split('\n');
    const classes = textOf('lib/client/core-client.ts') + textOf('lib/client/create-client.ts');
    const resources = [...classes.matchAll(/^ {2}readonly (\w+): (\w+);$/gm)];
    const sources = declaredIn('lib/client/resources/', /^export class (\w+ [^]*?)^}/gm);
    for (const [, name, type] of resources) {
      const source = sources.find((text) => text.startsWith(`${type} `)) ?? '';
      const methods = [...source.matchAll(/^ {2}(?:async )?\*?(?!constructor)(\w+)[(<]/gm)].map(([, method]) => method);
      const listed = /`([\w ]+)` \|$/.exec(rows.find((row) => row.startsWith(`| \`client.${name}\` |`)) ?? '')?.[1];
      expect(new Set(listed?.split(' ')), name).toEqual(new Set(methods));
      expect(methods, name).not.toEqual([]);
    }
    expect(resources.length).toBeGreaterThan(10);
  });

  test('name only options and members that the client has', () => {
    const declared = new Set(declaredIn('lib/client/', /^ {2}(?:readonly |get |async )?(\w+)[?:(<]/gm));
    const tables = textOf('docs/reference/client.md').match(/^\| (?:Option|Member)\b.*\n(?:\|.*\n)+/gm) ?? [];
    const cells = tables.flatMap((table) => table.match(/^\| `[^|]+/gm) ?? []);
    const named = cells.flatMap((cell) => [...cell.matchAll(/`(?:await )?(?:view\.)?(\w+)[^`]*`/g)].map(([, name = '']) => name));
    expect(named.filter((name) => !declared.has(name))).toEqual([]);
    expect(named.length).toBeGreaterThan(30);
  });

  test('describe every table of the state', () => {
    const tables = declaredIn('server/state/', /sqliteTable\(\s*'(\w+)'/g);
    const rows = textOf('server/state/README.md').match(/^\| `[^|]+\|/gm) ?? [];
    expect(tables.filter((name) => !rows.some((row) => row.includes(`\`${name}\``)))).toEqual([]);
    expect(tables.length).toBeGreaterThan(20);
  });

  test('name the version of the package, as the manifests do', () => {
    const { version } = JSON.parse(textOf('package.json')) as { readonly version: string };
    expect(/^## (\d\S+)/m.exec(textOf('CHANGELOG.md'))?.[1]).toBe(version);
    expect(textOf('docs/operating/upgrades.md')).toContain(`\n| ${version} | `);
    const named = [...tree]
      .filter(([path]) => /^(?:deploy|docs)\//.test(path))
      .flatMap(([, text]) => text.match(/(?<=newTag: |[vV]ersion: |confman:|confman-\w+-)\d+\.\d+\.\d+/g) ?? []);
    expect(new Set(named)).toEqual(new Set([version]));
  });

  test('list the same releases, and the code knows the previous one', () => {
    const changelog = textOf('CHANGELOG.md');
    const released: readonly string[] = changelog.match(/(?<=^## )\d\S+/gm) ?? [];
    expect(textOf('docs/operating/upgrades.md').match(/(?<=^\| )\d+\.\d+\.\d+(?= \|)/gm)).toEqual(released);
    // A release becomes the previous one with the first change after it.
    const allowed = released.slice(0, changelog.includes('\n## Unreleased\n') ? 1 : 2);
    expect(allowed).toContain(/PREVIOUS_RELEASE = '(.+?)'/.exec(textOf('lib/contract/upgrades.ts'))?.[1]);
  });

  test('list only releases whose data is frozen', () => {
    const released: readonly string[] = textOf('CHANGELOG.md').match(/(?<=^## )\d\S+/gm) ?? [];
    const missing = released.filter((release) => !pathExists(`e2e/stored/releases/${release}/plain.tar.br`));
    expect(missing, 'run `npm run freeze`').toEqual([]);
    expect(released.length).toBeGreaterThan(8);
  });

  test('name a memory request that the manifests make, and that covers the loads named for it', () => {
    const [, request, ...loads] =
      /request (\d+) MiB, which covers ([\d,]+ \w+) or ([\d,]+ \w+)/.exec(textOf('docs/operating/checklist.md')) ?? [];
    const table = textOf('docs/reference/benchmarks.md').split('## Resources of a node')[1]?.split('\n## ')[0] ?? '';
    const rows = table.split('\n').filter((row) => row.startsWith('|') && loads.some((load) => row.includes(` ${load}`)));
    expect(rows.length).toBeGreaterThan(1);
    for (const row of rows) expect(Number(row.split('|')[2])).toBeLessThan(Number(request));
    for (const file of ['helm/confman/values.yaml', 'kubernetes/nodes.yaml', 'kubernetes-external-log/nodes.yaml'])
      expect(readFileSync(posix.join(ROOT, 'deploy', file), 'utf8')).toContain(`memory: ${request}Mi`);
  });

  test('are all in the index of the manual', () => {
    const pages = documents.flatMap(([path]) => /^docs\/(?!README|internals\/adr)(.+)/.exec(path)?.[1] ?? []);
    expect(pages.filter((page) => !textOf('docs/README.md').includes(`](${page})`))).toEqual([]);
    expect(pages.length).toBeGreaterThan(20);
  });

  test('list every decision record', () => {
    const records = [...tree.keys()].filter((path) => /^docs\/internals\/adr\/\d{4}-/.test(path)).map((path) => posix.basename(path));
    const listed = [...textOf('docs/internals/adr/README.md').matchAll(/\]\((\d{4}-[^)]+)\)/g)].map(([, name]) => name);
    expect(listed).toEqual(records.toSorted());
  });
});
