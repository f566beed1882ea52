/** A simulated process for tests of commands. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runBuiltCli } from './built-cli.ts';
import { withoutProgress } from './progress-lines.ts';
import type { Io } from '../io.ts';
import { type Sink, createOutputs } from '../output.ts';

export interface TestProcess {
  readonly stdin?: string | Uint8Array;
  readonly terminal?: boolean;
  /** Lines that the user types. */
  readonly typed?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly interrupted?: AbortSignal;
  /** Called whenever there is new standard output, with all of it so far. */
  readonly onOutput?: (stdout: string) => void;
}

export interface CliResult {
  readonly code: number;
  readonly stdout: string;
  readonly stdoutBytes: Buffer;
  readonly stderr: string;
}

/** A temporary directory for commands. It is both their working directory and their state directory. */
export class TestWorkspace {
  readonly cwd = mkdtempSync(join(tmpdir(), 'confman-cli-'));
  /** Directory that replaces `dist/`. */
  readonly programs = join(this.cwd, 'dist');

  constructor() {
    mkdirSync(this.programs);
    writeFileSync(join(this.cwd, 'package.json'), '{"version":"1.2.3"}');
  }

  async run(argv: readonly string[], process: TestProcess = {}): Promise<CliResult> {
    const env = { HOME: this.cwd, XDG_STATE_HOME: join(this.cwd, 'state'), ...process.env };
    const { io, ended } = captureIo(this.cwd, { ...process, env });
    return ended(await runBuiltCli(argv, io));
  }

  remove(): void {
    rmSync(this.cwd, { recursive: true, force: true });
  }
}

/** Returns a process whose output is recorded. */
export function captureIo(cwd: string, process: TestProcess): { readonly io: Io; readonly ended: (code: number) => CliResult } {
  const [stdout, stderr] = [new Capture(process.terminal, process.onOutput), new Capture(process.terminal)];
  const typed = [...(process.typed ?? [])];
  const io: Io = {
    env: process.env ?? {},
    cwd,
    stdin: {
      isTerminal: process.terminal ?? false,
      readAll: () => Promise.resolve(Buffer.from(process.stdin ?? '')),
      readLine: () => Promise.resolve(typed.shift() ?? null),
    },
    ...createOutputs({ stdout, stderr }, process.env ?? {}),
    interrupted: process.interrupted ?? new AbortController().signal,
    programs: join(cwd, 'dist'),
    // On a slow machine, hedges would add requests and log entries that a test does not expect.
    hedgeMs: Infinity,
  };
  return { io, ended: (code) => ({ code, stdout: stdout.text, stdoutBytes: stdout.data, stderr: withoutProgress(stderr.text) }) };
}

class Capture implements Sink {
  readonly isTerminal: boolean;
  readonly columns = 120;
  readonly #onOutput: ((text: string) => void) | undefined;
  #data = Buffer.alloc(0);

  constructor(isTerminal = false, onOutput?: (text: string) => void) {
    this.isTerminal = isTerminal;
    this.#onOutput = onOutput;
  }

  get data(): Buffer {
    return this.#data;
  }

  get text(): string {
    return this.#data.toString('utf8');
  }

  write(data: string | Uint8Array): Promise<void> {
    this.#data = Buffer.concat([this.#data, Buffer.from(data as string)]);
    this.#onOutput?.(this.text);
    return Promise.resolve();
  }
}
