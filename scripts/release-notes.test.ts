import { expect, test } from 'vitest';
import { releaseNotes } from './release-notes.mjs';

const repositoryUrl = 'https://git.example.com/team/confman';
const CHANGELOG =
  '# Changelog\n\n## 1.2.30 - 2027-03-01\n\nNewer\n\n## 1.2.3 - 2027-02-01\n\n### Fixed\n\n- One\n\n## 1.0.0 - 2027-01-01\n\nFirst\n';

const notesOf = (version: string, changelog = CHANGELOG, tag = `v${version}`): string =>
  releaseNotes({ tag, repositoryUrl, version, changelog });
const notesWith = (text: string): string => notesOf('1.0.0', `## 1.0.0 - 2027-01-01\n\n${text}\n`);

test('takes the section of exactly that version, with its subsections', () => {
  expect(['1.2.30', '1.2.3', '1.0.0'].map((version) => notesOf(version))).toEqual(['Newer', '### Fixed\n\n- One', 'First']);
});

test.each(['v1.0.0', '1.2.3', 'v1.2.30', 'v1.2.3-rc.1'])('refuses the tag %s for the version 1.2.3', (tag) => {
  expect(() => notesOf('1.2.3', CHANGELOG, tag)).toThrow('needs the tag v1.2.3.');
});

test.each([
  ['missing', CHANGELOG],
  ['empty', `## 2.0.0 - 2027-04-01\n\n## 1.0.0 - 2027-01-01\n\nFirst\n`],
  ['without a date', '## 2.0.0\n\nText\n'],
])('refuses a section that is %s', (_kind, changelog) => {
  expect(() => notesOf('2.0.0', changelog)).toThrow('needs a section "## 2.0.0 - YYYY-MM-DD"');
});

test('refuses a commit with changes that the notes would leave out', () => {
  expect(() => notesOf('1.2.30', `## Unreleased\n\n- More\n\n${CHANGELOG}`)).toThrow('has a section "Unreleased"');
});

test('links to the files at the tag, and leaves other links and code alone', () => {
  const files = `${repositoryUrl}/blob/v1.0.0`;
  const kept = '[c](https://semver.org) `list[0](x)`';
  expect(notesWith(`[\`a\`](docs/a.md#b) ${kept} [d](#fixed)`)).toBe(
    `[\`a\`](${files}/docs/a.md#b) ${kept} [d](${files}/CHANGELOG.md#fixed)`,
  );
});

test('refuses notes that are too long for GitHub', () => {
  expect(notesWith('x'.repeat(125_000))).toHaveLength(125_000);
  expect(() => notesWith('x'.repeat(125_001))).toThrow('GitHub accepts 125000');
});
