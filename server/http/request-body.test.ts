import { expect, test } from 'vitest';
import * as z from 'zod';
import { checkBody } from './request-body.ts';

const Schema = z.strictObject({ value: z.string(), type: z.enum(['text', 'json']), tags: z.array(z.string()).optional() });

test.each<[string, unknown, string]>([
  ['nothing', undefined, 'the body: it is missing'],
  ['a body without a field', { type: 'text' }, '/value: it is missing'],
  ['a body without one of several words', { value: '' }, '/type: it is missing'],
  ['a field of another type', { value: 7, type: 'text' }, '/value: Invalid input: expected string, received number'],
  ['an unknown field', { value: '', type: 'text', 'a/b': 1 }, '/a~1b: this field is not known here'],
])('%s gets an error that names the mistake', (_what, body, detail) => {
  expect(() => checkBody(Schema, body)).toThrow(detail);
});
