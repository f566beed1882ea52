/** Change requests and descriptions on any log. The rules of review are tested in `../change-requests/`. */
import { describe, expect, test } from 'vitest';
import { FIRST_KEY_ID } from '../../../lib/contract/names.ts';
import { type SuiteApi, type SuiteTarget, expectProblem, uniqueName } from '../testing/suite-api.ts';

const LATEST = '?consistency=linearizable';

export function changeRequestsSuite(api: SuiteApi, target: SuiteTarget): void {
  async function proposed(): Promise<{ readonly base: string; readonly request: string }> {
    const base = `/api/v1/namespaces/${uniqueName('review')}`;
    await api.put(`${base}/config/old`, { value: '1', type: 'number' });
    expect((await api.put(`${base}/policy?confirm=true`, { review: { approvals: 1, trustedProposers: [FIRST_KEY_ID] } })).status).toBe(200);
    const operations = [
      { op: 'put', key: 'new', value: 'ü', revision: 0 },
      { op: 'delete', key: 'old', revision: 1 },
    ];
    const created = await api.post(`${base}/change-requests`, { title: 'Swap', operations });
    expect([created.status, created.json]).toMatchObject([201, { number: 1, iteration: 1, state: 'open' }]);
    return { base, request: `${base}/change-requests/1` };
  }

  /** Invites a local user, and returns the headers of their session. */
  async function signedInEditor(): Promise<Record<string, string>> {
    const [username, origin] = [uniqueName('user'), target.baseUrl()];
    const { url } = (await api.post('/api/v1/users', { username, role: 'editor' })).json;
    const invitation = new URLSearchParams(new URL(String(url)).hash.slice(1)).get('token');
    const { headers, status, text } = await api.post(
      '/api/v1/session/password',
      { username, invitation, password: 'four unrelated walnut lanterns' },
      { key: null, headers: { origin } },
    );
    expect(status, text).toBeLessThan(300);
    return {
      origin,
      cookie: headers
        .getSetCookie()
        .map((one) => one.split(';')[0])
        .join('; '),
    };
  }

  describe('change requests', () => {
    test('are published once by concurrent callers, and can be reverted', async () => {
      const { base, request } = await proposed();
      expectProblem(await api.put(`${base}/config/old`, { value: '2' }), 'review-required');
      expectProblem(await api.post(`${request}/publish`, { iteration: 1 }), 'not-approved');
      const all = await Promise.all([1, 2, 3].map(async () => api.post(`${request}/publish`, { iteration: 1, emergency: 'outage' })));
      const version = (await api.get(request + LATEST)).json['publishedVersion'];
      expect(all.map(({ json }) => json['version'])).toEqual([version, version, version]);
      expect((await api.get(`${base}/config${LATEST}`)).json['items']).toMatchObject([{ key: 'new', value: 'ü', revision: 1, version }]);

      expect((await api.post(`${request}/revert`, {})).json['number']).toBe(2);
      await api.post(`${base}/change-requests/2/publish`, { iteration: 1, emergency: 'worse' });
      expect((await api.get(`${base}/config${LATEST}`)).json['items']).toMatchObject([{ key: 'old', value: '1', type: 'number' }]);
      expect((await api.get(`${base}/change-requests${LATEST}`)).json['items']).toMatchObject([{ reverts: 1 }, { number: 1 }]);
    });

    test('with whenApproved are published by the cluster once a user approves', async () => {
      const { request } = await proposed();
      expect((await api.post(`${request}/publish`, { iteration: 1, whenApproved: true })).json['state']).toBe('open');
      const review = await api.post(
        `${request}/reviews`,
        { iteration: 1, verdict: 'approve' },
        { key: null, headers: await signedInEditor() },
      );
      expect(review.status, review.text).toBe(200);
      await expect.poll(async () => (await api.get(request)).json['state'], { timeout: 20_000 }).toBe('published');
    });
  });

  describe('descriptions', () => {
    test('change without a revision, and outlive a deletion', async () => {
      const base = `/api/v1/namespaces/${uniqueName('described')}`;
      const entry = `${base}/config/k`;
      const read = async (): Promise<Record<string, unknown>> => (await api.get(entry + LATEST)).json;
      const { version } = (await api.put(entry, { value: 'v', description: 'One' })).json;
      expect(await read()).toMatchObject({ description: 'One' });
      expect((await api.put(entry, { value: 'v', description: 'Two' })).json).toMatchObject({ revision: 1, version });
      expect((await api.get(`${base}/config${LATEST}`)).json['items']).toMatchObject([{ description: 'Two' }]);
      const describing = (key: string, description: string): object => ({ operations: [{ op: 'describe', key, description }] });
      expect((await api.post(`${base}/batch`, describing('k', 'Three'))).json['changes']).toMatchObject([{ op: 'describe', revision: 1 }]);
      expect(await read()).toMatchObject({ description: 'Three', version });
      expectProblem(await api.post(`${base}/batch`, describing('absent', 'x')), 'entry-not-found');

      await api.put(entry, { value: 'w' });
      await api.delete(entry);
      await api.post(`${entry}/restore`, { revision: 2 });
      expect(await read()).toMatchObject({ value: 'w', description: 'Three' });
      await api.post(`${base}/batch`, describing('k', ''));
      expect(await read()).not.toHaveProperty('description');
    });
  });
}
