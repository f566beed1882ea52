import { unreachable } from '../../../lib/kernel/assert.ts';
import type { Model } from '../operation.ts';

export type RegisterInput =
  | { readonly type: 'read' }
  | { readonly type: 'write'; readonly value: number }
  | { readonly type: 'cas'; readonly old: number; readonly value: number };

/** Response of the register. `failed` means that it did not contain `old`, which tells as much as a read. */
export type RegisterOutput =
  | { readonly kind: 'value'; readonly value: number | null }
  | { readonly kind: 'done' }
  | { readonly kind: 'failed' };

function step(state: number | null, input: RegisterInput, output: RegisterOutput | null): number | null | undefined {
  switch (input.type) {
    case 'read':
      return output === null || (output.kind === 'value' && output.value === state) ? state : undefined;
    case 'write':
      return output === null || output.kind === 'done' ? input.value : undefined;
    case 'cas': {
      const matches = state === input.old;
      if (output?.kind === 'failed') return matches ? undefined : state;
      return matches && output?.kind !== 'value' ? input.value : undefined;
    }
    default:
      return unreachable(input);
  }
}

function describeInput(input: RegisterInput): string {
  switch (input.type) {
    case 'read':
      return 'read';
    case 'write':
      return `write ${input.value}`;
    case 'cas':
      return `cas ${input.old} to ${input.value}`;
    default:
      return unreachable(input);
  }
}

function describe(input: RegisterInput, output: RegisterOutput | null): string {
  if (output === null) return describeInput(input);
  return `${describeInput(input)}: ${output.kind === 'value' ? (output.value ?? 'nil') : output.kind}`;
}

/** One register for numbers, with read, write and compare-and-swap. It is nil at first. */
export const REGISTER_CAS: Model<number | null, RegisterInput, RegisterOutput> = {
  name: 'register-cas',
  initial: null,
  keyOf: () => 'register',
  step,
  observes: (_input, output) => output.kind !== 'done',
  overwrites: (input) => input.type === 'write',
  fingerprint: (state) => (state === null ? 'nil' : String(state)),
  describe,
};
