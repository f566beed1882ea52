import type { Operation } from '../operation.ts';
import { UnreadableHistory } from './unreadable.ts';

/**
 * Pairs the calls and responses of a log in which each line is one event. The number of a line is its time. A process does one thing at a
 * time, but it may call again after an operation whose outcome stays open.
 */
export class OpenCalls<Input, Output> {
  readonly #open = new Map<string, { readonly call: number; readonly input: Input }>();
  readonly #operations: Operation<Input, Output>[] = [];

  call(line: number, process: string, input: Input, text: string): void {
    const open = this.#open.get(process);
    if (open !== undefined) throw new UnreadableHistory(line, `an answer to what process ${process} called on line ${open.call}`, text);
    this.#open.set(process, { call: line, input });
  }

  /**
   * Records the response to the open call of a process.
   *
   * @param matches whether the response repeats the input of the call
   * @param output null if the outcome stays open
   */
  respond(line: number, process: string, matches: (input: Input) => boolean, output: Output | null, text: string): void {
    const open = this.#open.get(process);
    if (open === undefined) throw new UnreadableHistory(line, `a call of process ${process} before an answer to it`, text);
    if (!matches(open.input)) {
      throw new UnreadableHistory(line, `an answer that repeats the call on line ${open.call}, ${JSON.stringify(open.input)}`, text);
    }
    this.#open.delete(process);
    this.#operations.push({ process, call: open.call, return: output === null ? null : line, input: open.input, output });
  }

  /** Returns all operations in the order of their calls. Those without a response stay open. */
  operations(): readonly Operation<Input, Output>[] {
    const pending = [...this.#open].map(([process, { call, input }]) => ({ process, call, return: null, input, output: null }));
    return [...this.#operations, ...pending].toSorted((a, b) => a.call - b.call);
  }
}
