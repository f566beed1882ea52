import { describe, expect, test } from 'vitest';
import { ConfmanError } from '../../../lib/client/errors.ts';
import type { Problem } from '../../../lib/contract/schemas/problem.ts';
import { type FirstFailure, type QueryView, readState } from './read-state.ts';

function problem(code: Problem['code'], retryable: boolean, applied = '5:41'): Problem {
  return {
    type: '',
    title: code,
    status: 503,
    detail: '',
    instance: 'r1',
    code,
    retryable,
    groups: [{ group: 'default', required: '5:42', applied, commit: 42, leader: 'n1', node: 'n3' }],
  };
}

const behind = (applied: string): ConfmanError =>
  new ConfmanError('version-not-reached', 'behind', { status: 503, problem: problem('version-not-reached', true, applied) });
const idle: QueryView = { data: undefined, error: null, failureReason: null, fetchStatus: 'idle' };
const firstBehind: FirstFailure = { code: 'version-not-reached', message: '', problem: problem('version-not-reached', true) };

describe('what a page says about a read', () => {
  test('is waiting from the first paint, with the problem from the server render', () => {
    expect(readState({ ...idle, fetchStatus: 'fetching' }, firstBehind).waiting?.groups?.[0]?.applied).toBe('5:41');
  });

  test('waits as well for the rules that another group has seen', () => {
    const { groups: _, ...rules } = problem('rules-not-reached', true);
    const failureReason = new ConfmanError('rules-not-reached', 'behind', { status: 503, problem: rules });
    const fetching = { ...idle, fetchStatus: 'fetching' } as const;
    expect(readState(fetching, { code: rules.code, message: '', problem: rules }).waiting).toBe(rules);
    expect(readState({ ...fetching, failureReason }, null).waiting).toBe(rules);
  });

  test('then reports the latest problem that the browser has received', () => {
    expect(readState({ ...idle, fetchStatus: 'fetching', failureReason: behind('5:40') }, firstBehind).waiting?.groups?.[0]?.applied).toBe(
      '5:40',
    );
  });

  test('waits no longer once the value is there', () => {
    expect(readState({ ...idle, data: { value: 'new' } }, firstBehind)).toEqual({ waiting: null, failure: null });
  });

  test('reports the wait while an older value is on the screen', () => {
    expect(
      readState({ ...idle, data: { value: 'old' }, fetchStatus: 'fetching', failureReason: behind('5:41') }, null).waiting,
    ).not.toBeNull();
  });

  test('reports permanent failures of the first paint at once, and leaves transient ones to the browser', () => {
    const settled: FirstFailure = { code: 'entry-not-found', message: '', problem: problem('entry-not-found', false) };
    const passing: FirstFailure = { code: 'node-not-ready', message: '', problem: problem('node-not-ready', true) };
    expect(readState({ ...idle, fetchStatus: 'fetching' }, settled).failure?.code).toBe('entry-not-found');
    expect(readState({ ...idle, fetchStatus: 'fetching' }, passing).failure).toBeNull();
  });

  test('reports a failure of the browser', () => {
    expect(readState({ ...idle, error: new ConfmanError('forbidden', 'no') }, null).failure?.code).toBe('forbidden');
  });
});
