/** New states in memory. Each is a copy of a prepared database, because creating its tables would be most of a short test. */
import type { Genesis } from '../genesis.ts';
import { type OpenOptions, SqliteStateMachine } from '../sqlite-state-machine.ts';

const prepared = new Map<string, Uint8Array>();

export function newState(genesis: Genesis, options: Pick<OpenOptions, 'endedAtOnceMax'> = {}): SqliteStateMachine {
  const key = JSON.stringify(genesis);
  const bytes = prepared.get(key);
  if (bytes !== undefined) return SqliteStateMachine.open(bytes, options);
  const state = SqliteStateMachine.open(':memory:', { ...options, create: genesis });
  prepared.set(key, state.serialize());
  return state;
}
