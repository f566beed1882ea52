import { queryOptions } from '@tanstack/react-query';
import { keys } from '../shell/queries/keys.ts';
import type { Reader } from '../shell/queries/reader.ts';
import { failuresOf } from '../shell/queries/retry.ts';

/**
 * Query for the policies of all paths: labels, colours, protection, and masked values. A node that is behind forwards a refetch to the
 * leader, because dialogs wait for it and pages would go on applying the old policies.
 */
export function policiesQuery(reader: Reader) {
  return queryOptions({
    queryKey: keys.policies(),
    queryFn: ({ client, queryKey, signal }) => {
      const forwarded = client.getQueryData(queryKey) === undefined ? {} : ({ onTimeout: 'forward', node: undefined } as const);
      return reader.client.policies.list({ ...reader.options(failuresOf(client, queryKey)), ...forwarded, signal });
    },
  });
}
