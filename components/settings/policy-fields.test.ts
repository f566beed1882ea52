import { expect, test } from 'vitest';
import type { Policy } from '../../lib/contract/schemas/policies.ts';
import { EMPTY_RULE } from '../schemas/rule-form.ts';
import { FIELD_NAMES, FIELDS, merge } from './policy-fields.ts';
import { RULES } from './rules.ts';

const FULL: Required<Policy> = {
  label: 'production',
  colour: 'red',
  labels: [{ namespaces: '*/prod', label: 'production', colour: 'red' }],
  protected: true,
  except: ['shop/dev'],
  own: ['db/url'],
  secret: ['pin', '!public'],
  restricted: ['db/password', 'api/*'],
  schemas: [{ keys: 'pool', schema: { type: 'integer', minimum: 1 } }],
  required: ['PORT'],
  review: { approvals: 2, approvers: ['leads'], trustedProposers: ['ci'], except: ['shop/qa'] },
  rollout: {
    stages: [10, 100],
    bake: '1m',
    timeout: '2m',
    maxSilent: 0,
    healthUrl: 'https://a.example',
    metrics: [{ name: 'errors', query: 'rate(errors[1m])', min: 0, max: 0.01 }],
    maxUnavailable: '10%',
    minInstances: 2,
    requireHealthCheck: true,
    required: true,
    paceWrites: true,
  },
  emergency: false,
  inherits: ['shared/prod', 'shop/base'],
  sharedWith: ['*/prod'],
};

test('the form can write every field of a policy', () => {
  const draft = Object.fromEntries(FIELD_NAMES.map((name) => [name, { base: FIELDS[name].read({}), text: FIELDS[name].read(FULL) }]));
  expect(merge({}, draft, 'shop')).toMatchObject({ policy: FULL, conflicts: [], errors: {} });
});

test('a concurrent change of another field stays, and one of the same field is a conflict', () => {
  const draft = { bake: { base: '1m', text: '5m' }, label: { base: 'prod', text: 'live' }, approvals: { base: '1', text: '2' } };
  const { policy, changed, conflicts } = merge(FULL, draft, 'shop');
  expect(policy).toEqual({ ...FULL, label: 'live', rollout: { ...FULL.rollout, bake: '5m' } });
  expect([changed, conflicts]).toEqual([['bake', 'label'], ['label']]);
});

test.each([
  ['50', '5'],
  ['1.2', '1.8'],
])('the integer range from %s to %s is refused', (minimum, maximum) => {
  const text = JSON.stringify([{ ...EMPTY_RULE, keys: 'pool', minimum, maximum }]);
  expect(merge({}, { schemas: { base: '[]', text } }, 'shop').errors.schemas).toContain('no value is between');
});

test.each(['50%, 100%', '50,100', ' 50 % 100 % '])('stages are read from "%s"', (text) => {
  expect(merge({}, { stages: { base: '', text } }, 'shop').policy).toEqual({ rollout: { stages: [50, 100] } });
});

test('the table has a control for every field', () => {
  expect(new Set(Object.values(RULES).flatMap(({ fields }) => fields))).toEqual(new Set(FIELD_NAMES));
});

test('an exemption is refused among the secret keys, and survives their edit', () => {
  expect(merge(FULL, { secret: { base: 'pin', text: '!pin' } }, 'shop').errors.secret).toContain('Unmasked keys');
  expect(merge(FULL, { secret: { base: 'pin', text: '' } }, 'shop').policy.secret).toEqual(['!public']);
});

test.each(['', 'low', 'Infinity'])('a metric with the maximum "%s" is refused', (max) => {
  const text = JSON.stringify([{ name: 'errors', query: 'errors', min: '', max }]);
  expect(merge({}, { metrics: { base: '[]', text } }, 'shop').errors.metrics).toContain('a number as its minimum or maximum');
});

test('the services that a metric leaves out can be edited, and survive other edits and a draft without them', () => {
  const stored = { rollout: { metrics: [{ name: 'errors', query: 'errors', max: 1, except: ['cron', 'mail'] }] } };
  const base = FIELDS.metrics.read(stored);
  const exceptAfter = (edit: object) => {
    const text = JSON.stringify([{ ...(JSON.parse(base) as object[])[0], ...edit }]);
    return merge(stored, { metrics: { base, text } }, 'shop').policy.rollout?.metrics?.[0]?.except;
  };
  expect(exceptAfter({ name: 'failures' })).toEqual(['cron', 'mail']);
  expect(exceptAfter({ max: '2', except: undefined })).toEqual(['cron', 'mail']);
  expect(exceptAfter({ except: 'web, cron' })).toEqual(['web', 'cron']);
  expect(exceptAfter({ except: '' })).toBeUndefined();
});
