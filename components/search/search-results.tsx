import type { ReactElement } from 'react';
import type { Entry } from '../../lib/contract/model.ts';
import { isSecretKey } from '../../lib/contract/secrets.ts';
import { paths } from '../shell/paths.ts';
import { Ago } from '../ui/time.tsx';
import { Link } from '../ui/link.tsx';
import { EnvironmentBadge } from '../policies/environment.tsx';
import { SecretLine, useMasks } from '../policies/secret-masking.tsx';
import { snippetOf } from './snippet.ts';
import { TypeTag } from '../entries/type-tag.tsx';
import { RestrictedTag } from '../restricted/restricted-tag.tsx';

export interface SearchResultsProps {
  readonly entries: readonly Entry[];
  readonly query: string;
}

/** Results of a search: the entries, each with the place where the text was found. */
export function SearchResults({ entries, query }: SearchResultsProps): ReactElement {
  return (
    <ul aria-label="Search results" className="divide-y border-y">
      {entries.map((entry) => (
        <li key={`${entry.namespace} ${entry.key}`} className="relative px-4 py-2.5 focus-within:bg-ink/5 hover:bg-ink/4">
          <div className="flex flex-wrap items-baseline gap-x-3 gap-y-0.5">
            <Link
              href={paths.entry(entry.namespace, entry.key)}
              className="min-w-0 font-mono text-[0.8125rem] font-medium break-all after:absolute after:inset-0 focus-visible:outline-none focus-visible:after:outline-2 focus-visible:after:-outline-offset-2 focus-visible:after:outline-accent"
            >
              <Marked {...splitAtMatch(entry.key, query)} />
            </Link>
            <span className="min-w-0 text-xs break-all text-ink-soft">{entry.namespace}</span>
            <EnvironmentBadge namespace={entry.namespace} />
            <span className="ml-auto flex shrink-0 items-center gap-3 self-center text-xs text-ink-faint max-sm:hidden">
              <TypeTag type={entry.type} />
              <Ago time={entry.updatedAt} />
            </span>
          </div>
          <ValueMatch entry={entry} query={query} />
        </li>
      ))}
    </ul>
  );
}

/** Splits a key around the text that was found in it. */
function splitAtMatch(key: string, query: string): { readonly before: string; readonly found: string; readonly after: string } {
  const at = key.toLowerCase().indexOf(query.toLowerCase());
  if (at === -1) return { before: key, found: '', after: '' };
  return { before: key.slice(0, at), found: key.slice(at, at + query.length), after: key.slice(at + query.length) };
}

function ValueMatch({
  entry: { namespace, key, value = '', restricted },
  query,
}: {
  readonly entry: Entry;
  readonly query: string;
}): ReactElement {
  const isSecret = isSecretKey(useMasks(namespace), key, value);
  const snippet = snippetOf(value, query);
  if (restricted === true)
    return (
      <div className="pl-11">
        <RestrictedTag />
      </div>
    );
  if (isSecret) {
    return (
      <div className="flex gap-3 pl-11 font-mono text-xs leading-5 text-ink-soft">
        <SecretLine entryKey={key}>
          <Marked {...snippet} />
        </SecretLine>
      </div>
    );
  }
  return (
    <div className="flex gap-3 font-mono text-xs leading-5 text-ink-soft">
      <span className="tnum w-8 shrink-0 text-right text-ink-faint">{snippet.line}</span>
      <span className="min-w-0 truncate">
        <Marked {...snippet} />
      </span>
    </div>
  );
}

function Marked({ before, found, after }: { readonly before: string; readonly found: string; readonly after: string }): ReactElement {
  return (
    <>
      {before}
      {found === '' ? null : <mark className="rounded-sm bg-accent-wash text-accent">{found}</mark>}
      {after}
    </>
  );
}
