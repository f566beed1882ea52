#!/usr/bin/env node
// Starts Firefox for Playwright, behind a relay. Playwright always emulates a colour scheme, with a command that Firefox ESR 153 lacks.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { WebSocket, WebSocketServer } from 'ws';

const LISTENING = 'WebDriver BiDi listening on ';

/** @param {string} url of Firefox */
async function relay(url) {
  const firefoxSocket = new WebSocket(`${url}/session`);
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  await Promise.all([once(firefoxSocket, 'open'), once(server, 'listening')]);
  server.on('connection', (client) => {
    firefoxSocket.on('message', (data) => client.send(data, { binary: false }));
    client.on('message', (/** @type {Buffer} */ data) => {
      const { id, method } = /** @type {{ id: number, method: string }} */ (JSON.parse(data.toString()));
      if (method === 'emulation.setMediaFeaturesOverride') client.send(JSON.stringify({ type: 'success', id, result: {} }));
      else firefoxSocket.send(data, { binary: false });
    });
  });
  console.error(`${LISTENING}ws://127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (server.address()).port}`);
}

const firefox = spawn(process.env['CONFMAN_FIREFOX'] ?? 'firefox-esr', process.argv.slice(2), { stdio: ['ignore', 'inherit', 'pipe'] });
firefox.on('exit', (code) => process.exit(code ?? 1));
for await (const line of createInterface(firefox.stderr)) {
  if (line.startsWith(LISTENING)) await relay(line.slice(LISTENING.length));
  else console.error(line);
}
