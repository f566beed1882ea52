/** Searches random sets of servers for a choice that breaks a rule. */
import { expect, test } from 'vitest';
import { modelSeeds } from '../../../testing/harness/seeds.ts';
import { Random } from '../../../testing/sim/random.ts';
import { type Candidate, type Choice, chooseServer } from './choose-server.ts';

const CASES_PER_SEED = 5_000;

interface Case {
  readonly seen: readonly Candidate[];
  readonly current: Candidate | null;
  readonly isWorking: boolean;
}

function draw(random: Random): Case {
  const [hidesSystem, hidesTimeline] = [random.chance(0.2), random.chance(0.2)];
  const servers = ['p', 'q', 'r'].map((instance) => ({
    instance,
    system: hidesSystem ? undefined : random.pick(['old', 'new']),
    timeline: hidesTimeline ? undefined : 1 + random.int(3),
    hasLog: instance === 'p' || random.chance(0.8),
    isWritable: random.chance(0.7),
  }));
  const seen = ['a', 'b', 'c']
    .slice(0, 1 + random.int(3))
    .flatMap((address) => (random.chance(0.15) ? [] : { address, ...random.pick(servers) }));
  return {
    seen,
    current: random.chance(0.2) ? null : { address: 'a', ...random.pick(servers.slice(0, 1)) },
    isWorking: random.chance(0.7),
  };
}

const writesTo = ({ server, refusal }: Choice<Candidate>): Candidate | null =>
  refusal === undefined && server?.hasLog === true && server.isWritable ? server : null;

/** @returns the promises that the choice breaks */
function broken({ seen, current, isWorking }: Case): readonly string[] {
  const choice = chooseServer(seen, current, isWorking);
  const target = writesTo(choice);
  const others = seen.filter(({ instance }) => instance !== target?.instance);
  const atAddress = seen.find(({ address }) => address === current?.address);
  const isSeen = seen.some(({ instance }) => instance === target?.instance);
  const restarted = writesTo(chooseServer(seen, null, false));
  const renumbered = (each: Candidate): Candidate => ({
    ...each,
    timeline: each.timeline && each.timeline + (each.system === 'new' ? 5 : 0),
  });
  const usable = seen.filter(({ hasLog, isWritable }) => hasLog && isWritable);
  const known = current === null ? seen : [current, ...seen];
  const promises = {
    'never writes to a replaced primary':
      target?.system === undefined ||
      !others.some(({ system, timeline = 0 }) => system === target.system && timeline > (target.timeline ?? 0)),
    'never writes silently to a server that its address has left':
      target === null || isSeen || atAddress === undefined || choice.staleAddress !== undefined,
    'writes to no other listed server than a restarted node': !isSeen || restarted === null || target?.instance === restarted.instance,
    'never writes beside the newest primary of another system that accepts writes':
      target === null ||
      usable.every(
        (each) =>
          each.system === target.system ||
          known.some((other) => other.system === each.system && (other.timeline ?? 0) > (each.timeline ?? 0)),
      ),
    'ignores the order of the addresses': writesTo(chooseServer(seen.toReversed(), current, isWorking))?.instance === target?.instance,
    'ignores how the timelines of different systems compare':
      writesTo(chooseServer(seen.map(renumbered), current && renumbered(current), isWorking))?.instance === target?.instance,
    'follows its only address to another system with the log':
      seen.length > 1 || usable[0] === undefined || usable[0] !== atAddress || atAddress.system === current?.system || target === atAddress,
  };
  return Object.entries(promises).flatMap(([promise, isKept]) => (isKept ? [] : promise));
}

test.each(modelSeeds(2, 40))('the choice of a server keeps its promises with the seed %i', (seed) => {
  const random = new Random(seed);
  const cases = Array.from({ length: CASES_PER_SEED }, () => draw(random));
  expect(cases.map((each) => ({ ...each, broken: broken(each) })).find((each) => each.broken.length > 0)).toBeUndefined();
});
