import fc from 'fast-check';
import { expect } from 'vitest';
import type { PolicyAnswer } from '../../lib/contract/schemas/policies.ts';
import { leafOf } from '../../lib/contract/stages.ts';
import { modelSeeds } from '../../testing/harness/seeds.ts';
import { paths } from '../shell/paths.ts';
import type { Backend } from '../testing/backend.ts';
import { consoleTest } from '../testing/console-test.ts';
import { click, eventually, field, fill } from '../testing/page.ts';
import { type Column, FILLER, probe, promisedBy, textsOf } from './testing/probes.ts';
import { first, openSetting, setting } from '../testing/steps.ts';

const test = consoleTest({ runsJobs: true });

const SEEDS = modelSeeds(1, 3);
const ENVIRONMENTS = ['dev', 'prod'];

/** A row, a field of its editor, and the texts to choose from. A field without texts is a box. */
const EDITS: readonly (readonly [rule: string, label: string, ...texts: string[]])[] = [
  ['Approval', 'Require approval'],
  ['Approval', 'Require approval'],
  ['Rollout', 'Require a rollout'],
  ['Rollout', 'Require a rollout'],
  ['Rollout', 'Minimum instances', '3', '4'],
  ['Rollout', 'Bake time per stage', '7m', '9m', ''],
  ['Rollout', 'Every instance needs a health check'],
  ['Restarts after direct writes', 'Restart instances in batches after direct writes'],
  ['Emergency publishing', 'Administrators may publish in an emergency'],
  ['Deletion protection', 'Protect against deletions'],
  ['Required keys', 'Required keys', 'pool', 'host, pool'],
  ['Restricted keys', 'Restricted keys', 'pool', 'host'],
  ['Secret keys', 'Secret keys', 'pool', 'host'],
  ['Unmasked keys', 'Unmasked keys', 'pool', 'host'],
  ['Environment-specific keys', 'Environment-specific keys', 'pool', 'host'],
  ['Label', 'Label', 'live', 'test'],
  ['Exempt paths', 'Exempt paths'],
];

/** Words the API's response without the code of the page. An exemption is left out, because it is the absence of a rule. */
function expectedColumn({ rollout, paceWrites, label, ...rules }: PolicyAnswer['inForce']): Column {
  const list = (items: readonly { from: string; value: string }[] = []) => items.map(({ from, value }) => [from, value]);
  // The edits use no wildcards. A restriction masks, or else the nearest policy decides, in which an exemption wins.
  const isMasked = (key: string): boolean => {
    const matching = rules.secret.filter(({ value }) => value.replace('!', '') === key);
    const isExempt = matching.some(({ from, value }) => from === matching[0]!.from && value !== key);
    return !isExempt || list(rules.restricted).some(([, one]) => one === key);
  };
  const { required, stages, bake, minInstances, requireHealthCheck } = rollout?.value ?? {};
  const plan = [
    required ? 'Required' : 'Optional, with a default plan',
    `${stages?.join('%, ')}%, bake ${bake}`,
    ...(minInstances ? [`At least ${minInstances} instances`] : []),
    ...(requireHealthCheck ? ['Health checks'] : []),
  ];
  return {
    Approval: rules.review.map(({ from, value }) => [from, `${value.approvals} approval`]),
    Rollout: rollout ? plan.map((line) => [rollout.from, line]) : [],
    'Restarts after direct writes': paceWrites ? [[paceWrites.from, `At most ${paceWrites.value.maxUnavailable} at once`]] : [],
    'Emergency publishing': rules.emergencyForbiddenBy.map((from) => [from, 'Forbidden']),
    'Deletion protection': rules.protectedBy.map((from) => [from, 'On']),
    Schemas: rules.schemas.map(({ from, value }) => [from, `${value.keys}: ${JSON.stringify(value.schema)}`]),
    'Required keys': list(rules.required),
    'Restricted keys': list(rules.restricted),
    'Secret keys': list(rules.secret).filter(([, text]) => !text!.startsWith('!') && isMasked(text!)),
    'Unmasked keys': rules.secret.flatMap(({ from, value }) =>
      value.startsWith('!') && !isMasked(value.slice(1)) ? [[from, value.slice(1)]] : [],
    ),
    'Environment-specific keys': list(rules.own),
    'Inherits from': list(rules.inherits),
    'Shared with': list(rules.sharedWith),
    Label: list(label ? [label] : []),
  };
}

function shownCell(rule: string, column: string): string[][] {
  return [...setting(`${rule} in ${leafOf(column)}`)().querySelectorAll('li')].flatMap((part) => {
    const lines = [...part.children].map(({ textContent }) => textContent);
    const source = lines
      .pop()!
      .replace('set here', column)
      .replace(/^from (?:the cluster)?/, '');
    return lines.filter((line) => !/^(?:Exempt$|Except )/.test(line)).map((line) => [source, line]);
  });
}

async function reported(api: Backend, namespaces: readonly string[]): Promise<Column[]> {
  return Promise.all(namespaces.map(async (one) => expectedColumn((await api.client.policies.get(one)).data.inForce)));
}

function shown(namespaces: readonly string[], rules: readonly string[]): Column[] {
  return namespaces.map((one) => Object.fromEntries(rules.map((rule) => [rule, shownCell(rule, one)])));
}

const review = (): HTMLElement | null => document.querySelector('[aria-label="Unsaved settings"]');

/** Saves, and confirms whatever the dry runs find. */
async function save(): Promise<void> {
  await eventually(() => {
    review()?.querySelector<HTMLElement>('button[aria-disabled=false]')?.click();
    expect(review()?.textContent).toBeUndefined();
  });
}

test.for(SEEDS)(
  'after edits in any order, each cell is what the server enforces (seed %i)',
  async (seed, { as, api, namespace, onTestFinished }) => {
    const environments = ENVIRONMENTS.map((name) => `${namespace}/${name}`);
    for (const one of environments) await api.fill(one, { pool: 1, host: 'a', ...FILLER });
    const viewerKey = (await api.client.keys.create({ name: `reader-${seed}`, role: 'viewer' })).data.secret!;
    await api.client.policies.put('', { schemas: [{ keys: 'pool', schema: { maximum: 9 } }] });
    onTestFinished(async () => void (await api.client.policies.delete('')));
    const step = fc.record({
      edit: fc.constantFrom(...EDITS),
      column: fc.constantFrom(...environments),
      level: fc.constantFrom('own', 'own', 'service', 'service', 'cluster', 'source'),
      pick: fc.nat(5),
    });
    const rounds = fc.sample(fc.array(step, { minLength: 1, maxLength: 6 }), { seed, numRuns: 5 });
    await as('admin', paths.settings(namespace));
    for (const steps of rounds) {
      const before = await reported(api, environments);
      const rules = Object.keys(before[0]!);
      for (const { edit, column, level, pick } of steps) {
        const [rule, label, ...texts] = edit;
        const isExemption = rule === 'Exempt paths';
        const target = { own: column, service: namespace, cluster: 'the cluster', source: undefined }[level];
        await openSetting(`${rule} in ${leafOf(column)}`, isExemption ? namespace : target);
        const control = field(isExemption ? /^Exempt \w+ from/ : label, first('td fieldset'));
        await (texts.length === 0 ? click(control) : fill(control, texts[pick % texts.length]!));
      }
      // The preview is compared too: what the table shows before the save has to be in force after it.
      const previewed = await eventually(() => shown(environments, rules));
      const reach = [...(review()?.querySelectorAll('[aria-label="Reach of the edits"] li') ?? [])].map(({ textContent }) => textContent);
      await save();
      const after = await reported(api, environments);
      expect(previewed).toEqual(after);
      expect(shown(environments, rules)).toEqual(after);
      for (const [at, one] of environments.entries()) expect(await probe(api, viewerKey, one)).toEqual(promisedBy(previewed[at]!));
      const serviceRules = rules.filter((rule) => !/^(?:Inherits|Shared)/.test(rule));
      expect(await reported(api, [namespace])).toMatchObject(shown([namespace], serviceRules));
      // With edits of several policies, one of them can hide another, so only a single one has to explain every change.
      if (new Set(reach.map((line) => /policy of ([^:]+)/.exec(line)?.[1])).size > 1) continue;
      for (const [at, name] of ENVIRONMENTS.entries())
        // A key that becomes secret may be masked already, by a restriction.
        for (const rule of rules.filter((one) => one !== 'Secret keys')) {
          const effects = [before, after].map((columns) =>
            JSON.stringify(rule === 'Rollout' ? promisedBy(columns[at]!)[rule] : textsOf(columns[at]![rule])),
          );
          const line = reach.find((one) => one.startsWith(`${rule}, `)) ?? '';
          const reached = /: Reaches (?!\d)([^.]*)\./.exec(line)?.[1]?.split(', ') ?? [];
          expect(reached.includes(name), `${rule} in ${name}: ${line}`).toBe(effects[0] !== effects[1]);
        }
    }
  },
);
