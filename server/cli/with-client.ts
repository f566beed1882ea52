/** Runs one step of a command with a client, and afterwards saves the versions that it has seen, even if it failed. */
import { type Caller, type Connection, connect } from './connect.ts';

export async function withClient<T>(run: Caller, work: (connection: Connection) => Promise<T>): Promise<T> {
  const connection = await connect(run);
  try {
    return await work(connection);
  } finally {
    await connection.close();
  }
}
