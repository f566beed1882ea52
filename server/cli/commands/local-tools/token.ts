import { parseToken, TokenError } from '../../../../lib/contract/token.ts';
import { plainVersion } from '../../../libraries/config/units.ts';
import { UsageError } from '../../exit.ts';
import { connect } from '../../connect.ts';
import { historyOfToken } from '../../state-file.ts';
import type { Run } from '../../declaration.ts';

/** Prints the saved token of the clusters last seen at these addresses. */
export async function showToken(run: Run): Promise<undefined> {
  const { client } = await connect(run);
  await run.io.stdout.write(`${client.session.export().token}\n`);
}

export async function setToken(run: Run, [argument = '']: readonly string[]): Promise<undefined> {
  const text = plainVersion(argument);
  try {
    if (parseToken(text).some(({ history }) => history === null)) {
      throw new UsageError(
        'tokens are saved per cluster, so this one must name its cluster: give the full token that "token show" prints; for one command --min-version takes a short one',
      );
    }
  } catch (error) {
    throw error instanceof TokenError ? new UsageError(error.message, { cause: error }) : error;
  }
  const { state, endpoints } = await connect(run);
  const history = historyOfToken(text) ?? '';
  await state.save({ token: text, clock: null }, new Map(endpoints.map((endpoint) => [endpoint, history])), new Set());
}

export async function clearToken(run: Run): Promise<undefined> {
  const { state, endpoints } = await connect(run);
  await state.clear(endpoints);
}
