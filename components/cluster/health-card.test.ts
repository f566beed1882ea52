import { createElement } from 'react';
import { renderToStaticMarkup } from 'react-dom/server';
import { expect, test } from 'vitest';
import { statusOf } from '../shell/testing/status-fixture.ts';
import { HealthCard } from './health-card.tsx';

test.each([
  ['degraded', true],
  ['unavailable', false],
] as const)('without failure tolerance, a cluster that is %s warns that the next failure stops saving: %s', (verdict, warns) => {
  const sketch = statusOf({ commit: 1, replicas: ['n1', 'n2', 'n3'].map((node) => ({ node, last: 1, applied: 1 })) });
  const status = { ...sketch, cluster: { ...sketch.cluster, verdict, canLose: 0 } };
  expect(renderToStaticMarkup(createElement(HealthCard, { status })).includes('If another node stops')).toBe(warns);
});
