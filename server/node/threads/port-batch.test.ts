import { setImmediate as turn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { PortBatch } from './port-batch.ts';

function batch(firstAtOnce = false): { readonly out: PortBatch<string>; readonly posts: string[][] } {
  const posts: string[][] = [];
  return { out: new PortBatch<string>({ postMessage: (messages: string[]) => void posts.push(messages) }, firstAtOnce), posts };
}

describe('messages over a port', () => {
  it('of one turn go in one post', async () => {
    const { out, posts } = batch();
    out.send('a');
    out.send('b');
    expect(posts).toEqual([]);
    await turn();
    expect(posts).toEqual([['a', 'b']]);
  });

  it('wait for one turn more after a post of several, and no longer', async () => {
    const { out, posts } = batch();
    out.send('a');
    out.send('b');
    await turn();
    out.send('c');
    await turn();
    expect(posts).toEqual([['a', 'b']]);
    out.send('d');
    await turn();
    expect(posts).toEqual([
      ['a', 'b'],
      ['c', 'd'],
    ]);
  });

  it('still wait after a post of one that came between larger ones', async () => {
    const { out, posts } = batch();
    for (const message of ['a', 'b', 'c', 'd']) out.send(message);
    out.flush();
    out.send('e');
    out.flush();
    out.send('f');
    await turn();
    out.send('g');
    await turn();
    expect(posts).toEqual([['a', 'b', 'c', 'd'], ['e'], ['f', 'g']]);
  });

  it('do not wait where posts hold one each', async () => {
    const { out, posts } = batch();
    for (const message of ['a', 'b']) {
      out.send(message);
      await turn();
    }
    expect(posts).toEqual([['a'], ['b']]);
  });

  it('that are posted at once leave nothing behind, and do not hurry what comes after them', async () => {
    const { out, posts } = batch();
    out.send('a');
    out.send('b');
    out.flush();
    out.send('c');
    await turn();
    expect(posts).toEqual([['a', 'b']]);
    await turn();
    expect(posts).toEqual([['a', 'b'], ['c']]);
  });

  it('that were batched before leave together in their own turn, even after a post of several', async () => {
    const { out, posts } = batch(true);
    for (const message of ['a', 'b', 'c']) out.send(message);
    await turn();
    for (const message of ['d', 'e']) {
      out.send(message);
      out.flushSoon();
      await Promise.resolve();
    }
    await turn();
    expect(posts).toEqual([['a'], ['b', 'c'], ['d', 'e']]);
  });

  it('leave at once if they are the first of a turn, where that is enabled and posts have held one each', async () => {
    const { out, posts } = batch(true);
    out.send('a');
    expect(posts).toEqual([['a']]);
    for (const message of ['b', 'c']) out.send(message);
    expect(posts).toEqual([['a']]);
    await turn();
    expect(posts).toEqual([['a'], ['b', 'c']]);
    out.send('d');
    expect(posts).toHaveLength(2);
    await turn();
    await turn();
    out.send('e');
    expect(posts).toEqual([['a'], ['b', 'c'], ['d'], ['e']]);
  });
});
