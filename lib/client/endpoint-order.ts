/** Puts the endpoints of a client into the order in which it prefers them. */
import { ConfmanError } from './errors.ts';
import type { EndpointOrder } from './types.ts';

/** With `random`, every order is equally likely, also if an address is listed twice. @throws ConfmanError `invalid-options` */
export function orderEndpoints(urls: readonly string[], order: EndpointOrder, random: () => number): readonly string[] {
  if (order === 'listed') return urls;
  if (order !== 'random') throw new ConfmanError('invalid-options', `endpointOrder is ${JSON.stringify(order)}: use "listed" or "random"`);
  const left = [...new Set(urls)];
  return Array.from({ length: left.length }, () => left.splice(Math.floor(random() * left.length), 1)).flat();
}
