// Health check of the container image, which has no curl. Exits with 0 if the node of this container responds.

import { request as requestHttp } from 'node:http';
import { request as requestHttps } from 'node:https';

const secure = (process.env['CONFMAN_TLS_CERT'] ?? '') !== '';
const port = /:(\d+)$/.exec(process.env['CONFMAN_LISTEN'] ?? '')?.[1] ?? '6100';
// The certificate is not checked here. It names the host, and this request comes from inside the container.
const options = { host: '127.0.0.1', port, path: '/health', timeout: 5_000, rejectUnauthorized: false };

const request = (secure ? requestHttps : requestHttp)(options, (response) => {
  response.resume();
  process.exitCode = response.statusCode === 200 ? 0 : 1;
});
request.on('timeout', () => request.destroy(new Error('no answer')));
request.on('error', () => (process.exitCode = 1));
request.end();
