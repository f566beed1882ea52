/** The one place that writes to standard output and standard error, and the only one that sends a terminal control sequences. */

/** A stream of the process. Commands never get one. */
export interface Sink {
  readonly isTerminal: boolean;
  readonly columns: number;
  /** Resolves when more may be written. */
  write(data: string | Uint8Array): Promise<void>;
}

const STYLES = { bold: [1, 22], red: [31, 39], green: [32, 39], cyan: [36, 39] } as const;

/** Chooses the style of a line of text. */
export type StyleOf = (line: string, index: number) => keyof typeof STYLES | undefined;

/** Each method resolves when more may be written. */
export interface Output {
  readonly isTerminal: boolean;
  readonly columns: number;
  /** Set by a command that fails if the reader closes the pipe early. */
  mustComplete?: boolean;
  /** Writes text. Its control characters are made visible, except in a file or pipe on standard output. */
  write(text: string, styleOf?: StyleOf): Promise<void>;
  /** Like `write`, but with the escapes of JSON, so that the text keeps its meaning. */
  writeJson(text: string): Promise<void>;
  /** Writes a value or an export byte for byte, even to a terminal. */
  writeExact(data: string | Uint8Array): Promise<void>;
  /** On a terminal, shows a line of progress until the next output of either stream. An empty text removes it. */
  showStatus(text: string): Promise<void>;
}

const ERASE_LINE = '\r\u001B[K';

/**
 * Characters that act on a terminal, or that cannot be seen, apart from the line feed and the tab. A joiner or a mark of direction after a
 * character outside ASCII is part of ordinary writing, as in Persian and in emoji. So are the tags of a flag.
 */
const CONTROL =
  /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}](?<![\n\t]|[^\p{ASCII}\p{C}][\u200C-\u200F\u061C]|\u{1F3F4}[\u{E0061}-\u{E007A}]{1,5}\u{E007F}?)/gu;

/** Replaces each control character by a dot. */
export function visible(text: string): string {
  return text.replaceAll(CONTROL, '·');
}

function visibleJson(text: string): string {
  return text.replaceAll(CONTROL, (character) =>
    character.replaceAll(/[^]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`),
  );
}

function styled(text: string, styleOf: StyleOf): string {
  const lines = text.split('\n').map((line, index) => {
    const style = line === '' ? undefined : styleOf(line, index);
    return style === undefined ? line : `\u001B[${STYLES[style][0]}m${line}\u001B[${STYLES[style][1]}m`;
  });
  return lines.join('\n');
}

export function createOutputs(
  sinks: { readonly stdout: Sink; readonly stderr: Sink },
  env: Readonly<Record<string, string | undefined>>,
): { readonly stdout: Output; readonly stderr: Output } {
  const allowsColor = (env['NO_COLOR'] ?? '') === '' && env['TERM'] !== 'dumb';
  let withStatus: Sink | null = null;
  const eraseStatus = async (): Promise<void> => {
    const sink = withStatus;
    withStatus = null;
    await sink?.write(ERASE_LINE);
  };
  const outputOf = (sink: Sink): Output => {
    // Messages often end up in a log that a terminal or a browser shows later.
    const isForPeople = (): boolean => sink.isTerminal || sink === sinks.stderr;
    const writeExact = async (data: string | Uint8Array): Promise<void> => {
      await Promise.all([sink.isTerminal ? eraseStatus() : null, sink.write(data)]);
    };
    return {
      get isTerminal() {
        return sink.isTerminal;
      },
      get columns() {
        return sink.columns;
      },
      write: async (text, styleOf) => {
        const shown = isForPeople() ? visible(text) : text;
        await writeExact(styleOf !== undefined && sink.isTerminal && allowsColor ? styled(shown, styleOf) : shown);
      },
      writeJson: async (text) => writeExact(isForPeople() ? visibleJson(text) : text),
      writeExact,
      showStatus: async (text) => {
        if (!sink.isTerminal) return;
        if (text === '') return eraseStatus();
        withStatus = sink;
        await sink.write(
          ERASE_LINE +
            visible(text)
              .replaceAll(/[\n\t]/g, ' ')
              .slice(0, sink.columns - 1),
        );
      },
    };
  };
  return { stdout: outputOf(sinks.stdout), stderr: outputOf(sinks.stderr) };
}
