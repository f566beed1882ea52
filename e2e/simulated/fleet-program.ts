import { installProgram } from '../../testing/sim/host/spawn.ts';
import { PROGRAM } from '../rollouts/fleet.ts';

/** Installs a shell that knows only the program of a fleet. That prints its value, crashes with `bad`, and otherwise runs on. */
export function installFleetProgram(): void {
  installProgram('sh', (process) => {
    if (process.argv[2] !== PROGRAM) throw new Error(`the simulated shell cannot run ${process.argv[2]}`);
    process.stdout.write(`${process.env['V']}\n`);
    if (process.env['V'] === 'bad') process.exit(1);
  });
}
