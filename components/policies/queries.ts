import { queryOptions } from '@tanstack/react-query';
import { keys } from '../shell/queries/keys.ts';
import type { Reader } from '../shell/queries/reader.ts';

/** Query for the policies of all paths: labels, colours, protection, and masked values. */
export function policiesQuery(reader: Reader) {
  return queryOptions({
    queryKey: keys.policies(),
    queryFn: ({ signal }) => reader.client.policies.list({ ...reader.options(null), signal }),
  });
}
