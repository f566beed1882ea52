import { outcomeOf } from '../entries/editor/use-save.ts';

/** Time limit for a change of members. It is longer than an election and the steps of the change. */
export const MEMBERS_MS = 20_000;

export interface MemberFailure {
  /** Whether the change may have taken effect although the request failed. */
  readonly unknown: boolean;
  readonly title: string;
  readonly body: string;
}

/** Describes why a change of members has failed, or may have failed. */
export function memberFailure(error: Error): MemberFailure {
  const unknown = outcomeOf(error).kind === 'unknown';
  return unknown
    ? {
        unknown,
        title: 'This may or may not have happened',
        body: 'The response did not arrive in time. Check the list of members before you try again.',
      }
    : {
        unknown,
        title: 'Nothing was changed',
        body: `${error.message.charAt(0).toUpperCase()}${error.message.slice(1).replace(/\.$/, '')}.`,
      };
}
