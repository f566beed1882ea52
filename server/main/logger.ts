import pino from 'pino';
import type { NodeSettings } from '../libraries/config/node-settings.ts';
import { LOG_REDACTION } from '../http/logging.ts';

/** Creates the logger of a node, which writes JSON lines to standard error. */
export function nodeLogger(settings: NodeSettings): pino.Logger {
  return pino(
    { level: settings.logLevel, base: { node: settings.id }, redact: LOG_REDACTION, timestamp: pino.stdTimeFunctions.isoTime },
    pino.destination({ dest: 2, sync: true }),
  );
}
