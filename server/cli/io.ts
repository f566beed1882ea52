import { type Output, type Sink, createOutputs } from './output.ts';

/** A command's view of its process. Tests can replace all of it. */
export interface Io {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly cwd: string;
  readonly stdin: Input;
  readonly stdout: Output;
  readonly stderr: Output;
  /** Aborted by SIGINT, SIGTERM or SIGHUP. */
  readonly interrupted: AbortSignal;
  /** Directory of the built programs, `dist/`. */
  readonly programs: string;
  /** Replaces the client's default silence before a hedge. */
  readonly hedgeMs?: number | undefined;
}

export interface Input {
  readonly isTerminal: boolean;
  /** Reads everything up to the end of input. */
  readAll(): Promise<Uint8Array>;
  /**
   * Reads the next line without its line end; null at the end of input.
   *
   * @param hidden turns the terminal's echo off, and then calls `prompt`
   */
  readLine(hidden?: { prompt(): Promise<void> }): Promise<string | null>;
}

/** Returns the view of the real process. */
export function processIo(programs: string): Io {
  const controller = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.once(signal, () => {
      controller.abort(signal);
    });
  }
  return {
    env: process.env,
    cwd: process.cwd(),
    stdin: {
      get isTerminal() {
        return process.stdin.isTTY;
      },
      readAll: async () => {
        const chunks: Uint8Array[] = [];
        for await (const chunk of process.stdin as AsyncIterable<Uint8Array>) chunks.push(chunk);
        return Buffer.concat(chunks);
      },
      readLine: async (hidden) => readTerminalLine(controller.signal, hidden),
    },
    ...createOutputs({ stdout: sinkOf(process.stdout), stderr: sinkOf(process.stderr) }, process.env),
    interrupted: controller.signal,
    programs,
  };
}

async function readTerminalLine(signal: AbortSignal, hidden?: { prompt(): Promise<void> }): Promise<string | null> {
  const { createInterface } = await import('node:readline');
  const lines = createInterface({ input: process.stdin, terminal: hidden !== undefined, signal });
  try {
    const next = lines[Symbol.asyncIterator]().next();
    await hidden?.prompt();
    const line = await next;
    return line.done === true ? null : line.value;
  } finally {
    lines.close();
  }
}

function sinkOf(stream: NodeJS.WriteStream): Sink {
  return {
    get isTerminal() {
      return stream.isTTY;
    },
    get columns() {
      return stream.columns || 80;
    },
    write: (data) =>
      new Promise((resolve, reject) => {
        stream.write(data, (error) => {
          if (error) reject(new Error(`the output cannot be written: ${error.message}`, { cause: error }));
          else resolve();
        });
      }),
  };
}
