'use client';

import { useQueries } from '@tanstack/react-query';
import { type ReactElement, Suspense } from 'react';
import { useConsole } from '../shell/console-provider.tsx';
import { cx } from '../ui/cx.ts';
import { optionalPart } from '../ui/lazy-part.ts';
import { isNotable, restartsQuery } from './restarts-query.ts';

const RestartNotices = optionalPart(async () => (await import('./restart-notices.tsx')).RestartNotices);

/** Each query asks all nodes. */
const NAMESPACES_MAX = 12;

/** Failing and delayed instances of these namespaces; nothing if there are none. */
export function RestartsBar({
  namespaces,
  className,
}: {
  readonly namespaces: readonly string[];
  readonly className?: string;
}): ReactElement {
  const { api } = useConsole();
  const results = useQueries({ queries: namespaces.slice(0, NAMESPACES_MAX).map((namespace) => restartsQuery(api, namespace)) });
  return (
    <div className={cx('flex flex-col gap-2 not-has-[section>*]:hidden', className)}>
      <Suspense>
        {namespaces.map((namespace, at) => {
          const restarts = results[at]?.data?.data;
          return isNotable(restarts) ? <RestartNotices key={namespace} namespace={namespace} restarts={restarts} /> : null;
        })}
      </Suspense>
    </div>
  );
}
