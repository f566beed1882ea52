// `node scripts/release-notes.mjs TAG REPOSITORY_URL` prints the section of the changelog for a version tag, or refuses the tag.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { ROOT, SetupError } from './install.mjs';

/** GitHub refuses longer notes. */
const LENGTH_MAX = 125_000;
/** Code, which stays as it is, or the start of a link to a file of the repository. */
const CODE_OR_LINK = /(`+)[^]*?\1|\]\((?![a-z]+:)(#?)/g;

/**
 * Returns the notes of a release. Their links lead to the files at the tag.
 * @param {{ tag: string, repositoryUrl: string, version: string, changelog: string }} release `version` is that of package.json
 * @returns {string}
 */
export function releaseNotes({ tag, repositoryUrl, version, changelog }) {
  if (tag !== `v${version}`) throw new SetupError(`The tag is ${tag}, but the version in package.json needs the tag v${version}.`);
  const sections = changelog.split(/^(?=## )/m);
  const section = sections.find((text) => /^## (\S+) - \d{4}-\d\d-\d\d\n/.exec(text)?.[1] === version);
  const body = section?.slice(section.indexOf('\n')).trim() ?? '';
  if (body === '') throw new SetupError(`CHANGELOG.md needs a section "## ${version} - YYYY-MM-DD" that lists the changes.`);
  if (sections.some((text) => text.startsWith('## Unreleased')))
    throw new SetupError(`CHANGELOG.md has a section "Unreleased". Move its changes to ${version}, or tag the commit of that release.`);
  const notes = body.replaceAll(CODE_OR_LINK, (match, code, anchor) =>
    code === undefined ? `](${repositoryUrl}/blob/${tag}/${anchor === '' ? '' : 'CHANGELOG.md#'}` : match,
  );
  if (notes.length > LENGTH_MAX)
    throw new SetupError(`The notes have ${notes.length} characters, and GitHub accepts ${LENGTH_MAX}. Shorten them in CHANGELOG.md.`);
  return notes;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  try {
    const [tag, repositoryUrl] = process.argv.slice(2);
    if (tag === undefined || repositoryUrl === undefined) throw new SetupError('usage: node scripts/release-notes.mjs TAG REPOSITORY_URL');
    const read = (/** @type {string} */ file) => readFileSync(join(ROOT, file), 'utf8');
    const manifest = /** @type {unknown} */ (JSON.parse(read('package.json')));
    const { version } = /** @type {{ version: string }} */ (manifest);
    console.log(releaseNotes({ tag, repositoryUrl, version, changelog: read('CHANGELOG.md') }));
  } catch (error) {
    if (!(error instanceof SetupError)) throw error;
    console.error(error.message);
    process.exitCode = 1;
  }
}
