/** Refuses a cluster that is too old for this CLI. */
import type { ConfmanClient } from '../../lib/client/create-client.ts';
import type { ReadOptions } from '../../lib/client/types.ts';
import type { Capabilities, Connection } from './connect.ts';
import type { Run } from './declaration.ts';
import { CommandError, EXIT } from './exit.ts';
import { hint } from './hints.ts';

/** Reads the capabilities from the session. Any role may. @throws CommandError if the cluster is older than a finalized 0.10.0 */
export async function readCapabilities({ signIn }: ConfmanClient, options: ReadOptions): Promise<Capabilities> {
  const { capabilities } = (await signIn.whoAmI(options)).data;
  if (capabilities?.hasKeyStops === true) return capabilities;
  throw new CommandError(
    `this command needs a cluster that is finalized at 0.10.0 or later: upgrade its nodes to 0.10.0 and run "${hint('finalize-upgrade')}", ` +
      "or use the CLI of the cluster's release",
    EXIT.conflict,
  );
}

/** Connects a command that an older cluster would carry out wrongly, or only in part. */
export async function connectToSupported(run: Run): Promise<Connection> {
  const connection = await run.connect();
  await connection.capabilities();
  return connection;
}
