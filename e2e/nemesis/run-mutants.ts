/** Shows that the checks of a run work: they must find every deliberate mistake. */
import { buildMutant } from './build-mutant.ts';
import { PROCESS_MUTANTS, type ProcessMutant } from './mutants.ts';
import { runSeed } from './run.ts';

/** @returns the rule that has found the mistake, and the number of the run; null if no run has found it */
async function findMistake(mutant: ProcessMutant, seconds: number, print: (line: string) => void): Promise<string | null> {
  const program = await buildMutant(mutant, PROCESS_MUTANTS.indexOf(mutant));
  for (let seed = 1; seed <= mutant.runsMax; seed += 1) {
    const { findings } = await runSeed({ seed, seconds, only: mutant.kinds, program });
    const finding = findings.find(({ rule }) => mutant.found.includes(rule));
    for (const { rule, text } of finding === undefined ? findings : [])
      print(`  seed ${seed}, of another rule: ${rule}: ${text.split('\n')[0] ?? ''}`);
    if (finding !== undefined) return `seed ${seed}, rule ${finding.rule}: ${finding.text.split('\n')[0] ?? ''}`;
  }
  return null;
}

/**
 * @param names parts of the names of mistakes; all mistakes are tried if there are none
 * @returns number of mistakes that were not found
 */
export async function runMutants(names: readonly string[], seconds: number, print: (line: string) => void): Promise<number> {
  let missed = 0;
  for (const mutant of PROCESS_MUTANTS) {
    if (names.length > 0 && !names.some((name) => mutant.name.includes(name))) continue;
    const found = await findMistake(mutant, seconds, print);
    if (found === null) missed += 1;
    print(`${found === null ? 'MISSED' : 'found'}  ${mutant.name}${found === null ? '' : `: ${found}`}`);
  }
  return missed;
}
