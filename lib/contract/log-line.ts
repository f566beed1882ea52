/** The lines of a node's log. */

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** Every line has these. A field of the same name would be a duplicate key, which hides the first or makes a parser refuse the line. */
export const RESERVED_LOG_NAMES = ['level', 'time', 'node', 'msg'] as const;

/** The fields of an event. */
export type LogFields = Readonly<Record<string, unknown>> & { readonly [Name in (typeof RESERVED_LOG_NAMES)[number]]?: never };

/** The part of pino's logger that the API uses. */
export type EventLog = Readonly<Record<LogLevel, (fields: LogFields, event: string) => void>>;
