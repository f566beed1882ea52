/** Runs one step of a command with a client, and afterwards saves the versions that it has seen, even if it failed. */
import { type Connection, connect } from './connect.ts';
import type { Run } from './declaration.ts';

export async function withClient<T>(run: Run, work: (connection: Connection) => Promise<T>): Promise<T> {
  const connection = await connect(run);
  try {
    return await work(connection);
  } finally {
    await connection.close();
  }
}
