'use client';

import { Link2, Link2Off } from 'lucide-react';
import type { QueryKey } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { covers } from '../../lib/contract/scope.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { paths } from '../shell/paths.ts';
import { ReadNotices } from '../shell/reads/read-notices.tsx';
import type { ReadState } from '../shell/reads/read-state.ts';
import { Link } from '../ui/link.tsx';

const LABEL = 'max-w-1/2 shrink-0 truncate font-sans text-2xs leading-6 text-ink-faint';
const MARK = '-mr-1.5 flex size-6 shrink-0 items-center justify-center text-ink-faint';

/** Returns whether the user may open a namespace. A user who can read a consumer may not know its sources. */
export function useMayRead(): (namespace: string) => boolean {
  const { grants } = useConsole().session;
  return (namespace) => grants.some(({ scope }) => covers(scope, namespace));
}

/** The part of a source's name that its consumer lacks: `shared` for `shop/shared/prod` in `shop/cart/prod`. */
function shortName(source: string, consumer: string): string {
  const consumerSegments = consumer.split('/');
  return (
    source
      .split('/')
      .filter((segment) => !consumerSegments.includes(segment))
      .join('/') || source
  );
}

export interface OriginProps {
  readonly consumer: string;
  /** The entry in the source namespace. */
  readonly entry: { readonly namespace: string; readonly key: string };
  readonly isOverridden?: boolean | undefined;
  /** null inside another link. */
  readonly tabIndex?: number | null | undefined;
  /** Shows an icon, and the text only to screen readers. */
  readonly isMark?: boolean;
}

/** Names the source of a value, and links to its entry there. */
export function Origin({ consumer, entry: { namespace, key }, isOverridden = false, tabIndex, isMark = false }: OriginProps): ReactElement {
  const text = `${isOverridden ? 'overrides' : 'from'} ${shortName(namespace, consumer)}`;
  const title = `${isOverridden ? 'Overrides' : 'Inherited from'} ${namespace}`;
  const Icon = isOverridden ? Link2Off : Link2;
  const style = isMark ? MARK : LABEL;
  const content = isMark ? (
    <>
      <Icon className="size-3.5" aria-hidden />
      <span className="sr-only">{text}</span>
    </>
  ) : (
    text
  );
  return useMayRead()(namespace) && tabIndex !== null ? (
    <Link
      href={paths.entry(namespace, key)}
      title={title}
      tabIndex={tabIndex}
      className={`${style} relative z-1 underline underline-offset-2 hover:text-accent`}
    >
      {content}
    </Link>
  ) : (
    <span title={title} className={`${style} relative`}>
      {content}
    </span>
  );
}

interface InheritedWarningProps extends ReadState {
  readonly namespace: string;
  readonly queryKey: QueryKey;
  readonly isLoaded: boolean;
}

export function InheritedWarning({ namespace, queryKey, isLoaded, ...state }: InheritedWarningProps): ReactElement {
  return (
    <section aria-label={`Inherited values of ${namespace}`} className="flex flex-col gap-2 px-4 py-3 text-sm">
      The inherited values of {namespace} {isLoaded ? 'may be outdated' : 'are not shown'}.
      <ReadNotices state={state} queryKey={queryKey} />
    </section>
  );
}
