import fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Envelope, TICK_MS, TabElection } from './tab-election.ts';

interface Tab {
  readonly election: TabElection<number>;
  state: 'running' | 'suspended' | 'closed';
  inbox: Envelope<number>[];
  isReading: boolean;
  /** The latest event that the tab has got, or has read again after a gap. */
  seen: number;
}

/** The tabs of a browser without locks. Events are numbers that count up. */
class Browser {
  readonly tabs: Tab[] = [];
  nowMs = 0;
  latest = 0;
  takeovers = 0;

  get running(): readonly Tab[] {
    return this.tabs.filter(({ state }) => state === 'running');
  }

  get readers(): readonly Tab[] {
    return this.running.filter(({ isReading }) => isReading);
  }

  open(): Tab {
    const send = (envelope: Envelope<number>): void => this.send(tab, envelope);
    const election = new TabElection<number>(
      { tab: String(this.tabs.length), nowMs: () => this.nowMs, send },
      {
        onTurn: (isHolder) => {
          tab.isReading = isHolder;
          this.takeovers += Number(isHolder);
        },
        onContact: () => void (tab.seen = this.latest),
        // An event that does not follow the last one leaves the tab behind for good.
        onMessage: (event) => void (tab.seen += Number(event === tab.seen + 1)),
        onTick: () => undefined,
      },
    );
    const tab: Tab = { election, state: 'running', inbox: [], isReading: false, seen: this.latest };
    this.tabs.push(tab);
    election.ask();
    return tab;
  }

  send(from: Tab, envelope: Envelope<number>): void {
    for (const tab of this.tabs) if (tab !== from) tab.inbox.push(envelope);
  }

  deliverTo(tab: Tab): void {
    for (const envelope of tab.inbox.splice(0)) tab.election.receive(envelope);
  }

  deliver(): void {
    for (let rounds = 0; this.running.some(({ inbox }) => inbox.length > 0); rounds += 1) {
      if (rounds > 20) throw new Error('the tabs keep answering each other');
      for (const tab of this.running) this.deliverTo(tab);
    }
  }

  write(): void {
    this.latest += 1;
    // The connection of a holder has kept what it got while the tab was suspended.
    for (const { election, seen } of this.readers) for (let event = seen + 1; event <= this.latest; event += 1) election.publish(event);
  }

  /** All tabs tick at once, which is the worst case. */
  pass(seconds: number): void {
    for (let second = 0; second < seconds; second += 1) {
      this.nowMs += TICK_MS;
      for (const { election } of this.running) election.tick();
      this.deliver();
    }
  }
}

function browserWithHolder(): { readonly browser: Browser; readonly holder: Tab; readonly other: Tab } {
  const browser = new Browser();
  const [holder, other] = [browser.open(), browser.open()];
  holder.election.takeOver();
  browser.deliver();
  return { browser, holder, other };
}

test('a holder without events keeps the stream, also when tabs open or wake up', () => {
  const { browser, holder, other } = browserWithHolder();
  other.state = 'suspended';
  browser.pass(30);
  other.state = 'running';
  browser.open();
  browser.pass(30);
  expect([browser.readers, browser.takeovers]).toEqual([[holder], 1]);
});

test('a tab takes over after five seconds, and the suspended one gives way without being heard', () => {
  const { browser, holder, other } = browserWithHolder();
  holder.state = 'suspended';
  browser.pass(4);
  expect(browser.readers).toEqual([]);
  browser.pass(1);
  expect(browser.readers).toEqual([other]);
  [holder.state, holder.inbox] = ['running', []];
  holder.election.publish(1);
  browser.deliver();
  expect([browser.readers, other.seen]).toEqual([[other], 0]);
});

test('a takeover counts as the latest claim after the clock was set back', () => {
  const { browser, holder, other } = browserWithHolder();
  holder.state = 'suspended';
  browser.nowMs -= 60_000;
  browser.pass(5);
  holder.state = 'running';
  browser.deliver();
  expect(browser.readers).toEqual([other]);
});

test('a tab takes over at its next tick when the holder says that it leaves', () => {
  const { browser, holder, other } = browserWithHolder();
  holder.state = 'closed';
  browser.send(holder, { type: 'left' });
  browser.deliver();
  browser.pass(1);
  expect(browser.readers).toEqual([other]);
});

const ACTIONS = {
  open: (browser) => browser.open(),
  suspend: (_browser, tab) => (tab.state = 'suspended'),
  resume: (_browser, tab, losesMessages) => Object.assign(tab, { state: 'running' }, losesMessages ? { inbox: [] } : {}),
  close: (browser, tab, saysSo) => {
    if (saysSo && tab.isReading && tab.state === 'running') browser.send(tab, { type: 'left' });
    tab.state = 'closed';
  },
  'find no holder': (_browser, tab) => tab.state === 'running' && tab.election.takeOver(),
  receive: (browser, tab) => tab.state === 'running' && browser.deliverTo(tab),
  write: (browser) => browser.write(),
  wait: (browser, _tab, isLong) => browser.pass(isLong ? 6 : 1),
  'set the clock back': (browser) => (browser.nowMs -= 60_000),
} satisfies Record<string, (browser: Browser, tab: Tab, variant: boolean) => unknown>;

test('after any history, one tab holds the stream for good, and every tab has all events or knows of its gap', () => {
  const step = fc.record({ action: fc.constantFrom(...Object.keys(ACTIONS)), tab: fc.nat(5), variant: fc.boolean() });
  const history = fc.property(fc.array(step, { minLength: 10, maxLength: 50, size: 'max' }), (steps) => {
    const { browser } = browserWithHolder();
    for (const { action, tab, variant } of steps) {
      const open = browser.tabs.filter(({ state }) => state !== 'closed');
      ACTIONS[action as keyof typeof ACTIONS](browser, open[tab % open.length] ?? browser.open(), variant);
    }
    if (browser.running.length === 0) browser.open();
    for (let second = 0; second < 7; second += 1) {
      // A status is the least that each stream gets.
      for (const { election } of browser.readers) election.publish();
      browser.pass(1);
    }
    const { takeovers } = browser;
    browser.write();
    browser.pass(10);
    expect([browser.readers.length, browser.takeovers]).toEqual([1, takeovers]);
    expect(browser.running.map(({ seen }) => seen)).toEqual(browser.running.map(() => browser.latest));
  });
  fc.assert(history, { seed: 1, numRuns: 300 });
});
