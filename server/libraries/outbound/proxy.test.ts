import { expect, test } from 'vitest';
import { proxyAdvice, proxyFor } from './proxy.ts';

const TARGET = new URL('https://a.example.test');

test.each([
  ['proxy.test:3128', 'http://proxy.test:3128/'],
  [' https://u:p%40@proxy.test/x\n', 'https://u:p%40@proxy.test/'],
  ['socks5://proxy.test:1080', 'socks5://proxy.test:1080/'],
  ['', 'http://other.test/'],
  [' ', 'http://other.test/'],
])('https_proxy=%j is %s', (text, expected) => {
  expect(proxyFor(TARGET, { https_proxy: text, HTTPS_PROXY: 'other.test' })?.href).toBe(expected);
});

test.each(['ftp://u:sesame@proxy.test', 'http://sesame:12/3@proxy.test', 'u:sesame%@proxy.test', 'u:sesame', 'http://'])(
  'HTTPS_PROXY=%s fails only the requests that need it, and is not shown',
  (HTTPS_PROXY) => {
    expect(proxyAdvice(false, { HTTPS_PROXY })).toMatch(/^HTTPS_PROXY is not valid(?!.*sesame)/);
    expect(() => proxyFor(TARGET, { HTTPS_PROXY })).toThrow('HTTPS_PROXY is not valid');
    expect(proxyFor(TARGET, { HTTPS_PROXY, NO_PROXY: '*' })).toBeNull();
    expect(proxyFor(new URL('http://a.example.test'), { HTTPS_PROXY })).toBeNull();
  },
);

test.each([
  [
    'a.example.test',
    ['x, EXAMPLE.test', '.example.test', '*.example.test', 'a.example.test:443'],
    ['ample.test', 'test:80', '0.0.0.0/0', ','],
  ],
  ['10.1.2.3:9090', ['10.0.0.0/8', '10.1.2.3', '10.1.2.3:9090'], ['10.2.0.0/16', '10.0.0.0/33', '10.0.0.0/', '10.1.2.3:443', '::/0']],
  ['[fd00::1]', ['fd00::/8', 'fd00::1', '[fd00::1]', '[fd00::1]:443'], ['fd00::2', '[fd00::1]:1', '10.0.0.0/8']],
])('NO_PROXY exempts %s by %j only', (host, exempting, others) => {
  const isDirect = (NO_PROXY: string): boolean => proxyFor(new URL(`https://${host}`), { HTTPS_PROXY: 'proxy.test', NO_PROXY }) === null;
  expect([...exempting, ...others].filter(isDirect)).toEqual(exempting);
});

test('an empty variable counts as unset, as in curl', () => {
  expect(proxyFor(TARGET, { https_proxy: '', HTTPS_PROXY: '' })).toBeNull();
  expect(proxyAdvice(true, { https_proxy: '', HTTPS_PROXY: 'proxy.test' })).toBeNull();
  expect(proxyAdvice(false, { https_proxy: '', HTTPS_PROXY: 'ftp://proxy.test' })).toMatch(/^HTTPS_PROXY is not valid/);
  const env = { HTTPS_PROXY: 'proxy.test', NO_PROXY: 'example.test' };
  expect(['', 'other.test'].map((no_proxy) => proxyFor(TARGET, { ...env, no_proxy })?.host)).toEqual([undefined, 'proxy.test']);
});

test('a missing variable is reported only with webhook-proxy', () => {
  expect([proxyAdvice(false, {}), proxyAdvice(true, {})]).toEqual([null, expect.stringContaining('set HTTPS_PROXY')]);
});
