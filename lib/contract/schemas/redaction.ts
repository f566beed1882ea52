/** Schemas of redactions. */
import * as z from 'zod';
import { REDACTED_LENGTH, REDACTION_KINDS, REDACTION_MASK, REDACTION_PLACES_MAX } from '../redaction.ts';
import { Message } from './common.ts';

export const RedactionRequest = z
  .strictObject({
    text: z
      .string()
      .max(REDACTED_LENGTH.max, `give at most ${REDACTED_LENGTH.max} characters, and redact a longer text in parts`)
      .refine((text) => text.trim().length >= REDACTED_LENGTH.min, `give at least ${REDACTED_LENGTH.min} characters besides blanks`)
      .refine((text) => text.isWellFormed() && !text.includes(REDACTION_MASK), `give well-formed Unicode without ${REDACTION_MASK}`)
      .meta({ description: 'Matched exactly, with its case. It is never stored' }),
    message: Message.optional(),
  })
  .refine(({ text, message = '' }) => !message.includes(text), { path: ['message'], error: 'the reason must not contain the text' })
  .meta({ id: 'RedactionRequest' });
export type RedactionRequest = z.infer<typeof RedactionRequest>;

export const Redaction = z
  .object({
    dryRun: z.boolean(),
    total: z.int().meta({ description: 'Stored texts with an occurrence, including the copies that moves have left' }),
    places: z
      .array(z.object({ kind: z.enum(REDACTION_KINDS), namespace: z.string().nullable(), count: z.int() }))
      .meta({ description: `The ${REDACTION_PLACES_MAX} with the most texts` }),
  })
  .meta({ id: 'Redaction' });
export type Redaction = z.infer<typeof Redaction>;
