/** Errors that several operations on change requests share. */
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import { ServiceError } from '../../services/errors.ts';

const KEYS_NAMED_MAX = 5;

export interface RequestName {
  readonly namespace: string;
  readonly number: number;
}

type ErrorContext = ConstructorParameters<typeof ServiceError>[3];

export function notFound({ namespace, number }: RequestName, context?: ErrorContext): ServiceError {
  return new ServiceError('request-not-found', `there is no change request ${number} in ${namespace}`, {}, context);
}

export function outOfDateText(keys: readonly string[]): string {
  return `${joinTruncated(keys, KEYS_NAMED_MAX)} changed in the meantime`;
}

export function outOfDateError(keys: readonly string[], context?: ErrorContext): ServiceError {
  const errors = keys.map((key) => ({ key, detail: 'it is not at the base revision' }));
  return new ServiceError('out-of-date', `${outOfDateText(keys)}: base the change request on the current revisions`, { errors }, context);
}
