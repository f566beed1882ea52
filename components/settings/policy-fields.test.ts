import { expect, test } from 'vitest';
import type { Policy } from '../../lib/contract/schemas/policies.ts';
import { EMPTY_RULE } from '../schemas/rule-form.ts';
import { FIELD_NAMES, FIELDS, merge } from './policy-fields.ts';

const FULL: Required<Policy> = {
  label: 'production',
  colour: 'red',
  labels: [{ namespaces: '*/prod', label: 'production', colour: 'red' }],
  protected: true,
  except: ['shop/dev'],
  own: ['db/url'],
  secret: ['!public'],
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

test('the first rollout rule of a path keeps the inherited plan, and other edits copy nothing', () => {
  const inherited = { bake: '30m', healthUrl: 'https://a.example', paceWrites: true };
  expect(merge({}, { rollout: { base: '', text: 'on' } }, 'shop/prod', inherited).policy).toEqual({
    rollout: { bake: '30m', healthUrl: 'https://a.example', required: true },
  });
  expect(merge({}, { label: { base: '', text: 'live' } }, 'shop/prod', inherited).policy).toEqual({ label: 'live' });
});
