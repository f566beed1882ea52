/** What the state machine has to know about a type of command. */
import type { ApplyContext } from '../apply/context.ts';
import type { CommandBody, CommandResult } from '../types.ts';
import type { Shape } from './fields.ts';

export interface CommandDeclaration<Body> {
  /** Lowest command level that has the command. */
  readonly level: number;
  /**
   * `namespace`: only the group that owns `body.namespace` applies the command, and only if it was validated under the current epoch of the
   * rules. A command with a namespace cannot opt out of that.
   */
  readonly scope: Body extends { readonly namespace: string } ? 'namespace' : 'group';
  /** The fields after `type`, in their stored order. */
  readonly fields: Shape<Omit<Body, 'type'>>;
  readonly apply: (context: ApplyContext, body: Body) => CommandResult;
}

/** A declaration for each of these types. */
export type Commands<Type extends CommandBody['type']> = {
  readonly [T in Type]: CommandDeclaration<Extract<CommandBody, { type: T }>>;
};
