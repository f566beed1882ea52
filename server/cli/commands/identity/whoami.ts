/** Shows who the caller is, on which cluster, and with which roles. */
import type { Session } from '../../../../lib/contract/schemas/access.ts';
import { overrideOf } from '../../target/choose-target.ts';
import { type Connection, resolveClientSettings } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { hasCurrentContext } from '../../target/saved-contexts.ts';
import { surroundingsOf } from '../../target/surroundings.ts';
import { printable } from '../../text-table.ts';
import { grantsText } from './grant-text.ts';

export async function whoami(run: Run): Promise<undefined> {
  const connection = await run.connect();
  const { target, output, print } = connection;
  const { endpoints, context, chosenBy } = target;
  const where = { Context: context ?? (await whyNoContext(run)), Endpoints: endpoints.join(', '), 'Chosen by': chosenBy };
  const { session, name } = await ask(connection).catch(async (error: unknown) => {
    // Where a command goes matters most when it fails.
    if ((output ?? 'table') === 'table') await run.io.stderr.write(linesOf(where));
    throw error;
  });
  const { actor, groups = null, grants, expiresAt, node, cluster: id } = session;
  const credential = target.credential?.kind ?? null;
  await print({ actor, groups, grants, credential, expiresAt, cluster: { name, id }, node, context, endpoints, chosenBy }, () =>
    linesOf({
      User: `${actor.name} (${actor.kind} ${actor.id})`,
      Groups: groups === null ? null : groups.join(', ') || 'none',
      Roles: grantsText(grants),
      Credential: `${credential ?? 'none'}${expiresAt === null ? '' : `, until ${expiresAt}`}`,
      Cluster: `${name} (${id}), node ${node}`,
      ...where,
    }),
  );
}

async function whyNoContext({ flags, io }: Run): Promise<string | null> {
  const override = hasCurrentContext(io.env) ? overrideOf(await resolveClientSettings(flags, io), surroundingsOf(io)) : null;
  return override === null ? null : `none, because ${override} takes precedence over the current one`;
}

async function ask({ client, read }: Connection): Promise<{ readonly session: Session; readonly name: string }> {
  const options = { ...read, session: false } as const;
  const { data: session } = await client.signIn.whoAmI(options);
  return { session, name: (await client.cluster.status(options)).data.cluster.name };
}

function linesOf(fields: Readonly<Record<string, string | null>>): string {
  return Object.entries(fields)
    .map(([label, text]) => (text === null ? '' : `${`${label}:`.padEnd(12)}${printable(text)}\n`))
    .join('');
}
