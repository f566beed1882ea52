import { expect, test } from 'vitest';
import { checkAudit, shippedPackages } from './audit.mjs';

const report = (vulnerabilities: object): string => JSON.stringify({ auditReportVersion: 2, vulnerabilities });

test('passes a clean report, fails on vulnerabilities, and treats a missing report as neither', () => {
  const shipped = new Set(['a', 'b']);
  expect(checkAudit(report({}), shipped).kind).toBe('clean');
  expect(checkAudit(report({ a: { severity: 'low', range: '<1' } }), shipped)).toEqual({ kind: 'clean', text: 'low: a <1' });
  expect(checkAudit(report({ b: { severity: 'high', range: '*' } }), shipped)).toEqual({ kind: 'found', text: 'high: b *' });
  expect(checkAudit(report({ tool: { severity: 'high', range: '*' } }), shipped).kind).toBe('clean');
  const offline = JSON.stringify({ message: '405 Method Not Allowed', error: { summary: '', detail: '' } });
  expect(checkAudit(offline, shipped)).toEqual({ kind: 'not-run', text: 'npm audit could not be answered: 405 Method Not Allowed' });
  expect(checkAudit('', shipped).kind).toBe('not-run');
  expect(checkAudit('{}', shipped).kind).toBe('not-run');
});

test('counts installed and bundled packages as shipped, with their dependencies, but no tools', () => {
  const packages = {
    '': { dependencies: { next: '1' } },
    'node_modules/next': { dependencies: { postcss: '1' }, optionalDependencies: { sharp: '1' } },
    'node_modules/postcss': {},
    'node_modules/zod': {},
    'node_modules/vitest': { dependencies: { vite: '1' } },
    'node_modules/next/node_modules/postcss': { dependencies: { nanoid: '1' } },
  };
  const shipped = shippedPackages({ dependencies: { next: '1' }, bundled: ['zod'] }, { packages });
  expect([...shipped].toSorted()).toEqual(['nanoid', 'next', 'postcss', 'sharp', 'zod']);
});
