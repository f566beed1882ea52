import { isConfmanError } from '../../lib/client/errors.ts';
import { errorText } from '../shell/field-errors.ts';

/** Returns the message of an error. A conflict of links names the rules of Settings that resolve it. */
export function refusalText(error: Error, consumer: string = 'this namespace'): string {
  const link = isConfmanError(error, 'link-conflict') ? error.problem?.link : undefined;
  if (link?.reason === 'not-shared')
    return `${link.namespace} is not shared with ${consumer}: check its name, or have its administrator add it under “Shared with” in its Settings`;
  if (link?.reason === 'has-sources') return `${link.namespace} inherits from ${link.linked}: clear “Inherits from” in its Settings first`;
  if (link?.reason === 'has-consumers')
    return `${link.namespace} is inherited by ${link.linked}: remove it from “Inherits from” in their Settings first`;
  return errorText(error);
}
