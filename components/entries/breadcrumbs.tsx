import { ChevronLeft } from 'lucide-react';
import { Link } from '../ui/link.tsx';
import type { ReactElement, ReactNode } from 'react';
import { EnvironmentBadge } from '../policies/environment.tsx';
import { paths } from '../shell/paths.ts';
import { DeletedNotice, useDeletion } from './deleted-namespace.tsx';

export interface CrumbsProps {
  readonly namespace: string;
  /** Actions on the subject of the page. */
  readonly actions?: ReactNode;
  readonly children: ReactNode;
}

/** Link back to the namespace, with its label and the subject of the page. */
export function Breadcrumbs({ namespace, actions, children }: CrumbsProps): ReactElement {
  const deletion = useDeletion(namespace);
  return (
    <>
      <div className="flex items-start gap-3 border-b px-4 py-3 max-sm:pt-1.5">
        <div className="min-w-0 flex-1">
          <div className="flex items-center gap-2">
            <Link
              href={paths.namespace(namespace)}
              className="-ml-1 inline-flex min-w-0 items-center gap-0.5 rounded-sm pr-1 text-xs text-ink-soft hover:text-ink"
            >
              <ChevronLeft className="size-3.5 shrink-0" aria-hidden />
              <span className="truncate">{namespace}</span>
            </Link>
            <EnvironmentBadge namespace={namespace} />
          </div>
          {children}
        </div>
        {actions}
      </div>
      <DeletedNotice namespace={namespace} deletion={deletion} />
    </>
  );
}
