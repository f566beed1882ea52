/** The files that a command's settings name. A process reads each once, however often it connects, because it may be a pipe. */
import { followAuthorities } from '../../lib/client/node/certificate-authorities.ts';
import { readTextFile } from '../libraries/config/text-file.ts';
import type { Io } from './io.ts';

function oncePerProcess<T>(read: (path: string) => T): (io: Io, path: string) => T {
  const byProcess = new WeakMap<Io, Map<string, T>>();
  return (io, path) => {
    const known = byProcess.get(io) ?? new Map<string, T>();
    const content = known.get(path) ?? read(path);
    byProcess.set(io, known.set(path, content));
    return content;
  };
}

export const givenText: (io: Io, path: string) => string = oncePerProcess(readTextFile);

/** Returns a function that gives the current certificates of the file. */
export const givenAuthorities: (io: Io, path: string) => () => string = oncePerProcess(followAuthorities);
