import { namespacePath } from '../../contract/api-paths.ts';
import type {
  LiftedStops,
  RecordedStops,
  RepeatedStops,
  Stop,
  StopComparison,
  StopLift,
  StopList,
  StopRecord,
} from '../../contract/schemas/stops.ts';
import type { Listing, PageOptions } from '../listing.ts';
import { query } from '../transport/request.ts';
import type { Answer, ReadOptions, WriteOptions } from '../types.ts';
import { Resource } from './resource.ts';

/** Methods of `/stops`. All of them throw `ConfmanError`. */
export class Stops extends Resource {
  /** Lists the stopped values by namespace and key. `prefix` is the start of the namespaces' names. */
  list(options: ReadOptions & PageOptions & { readonly prefix?: string | undefined } = {}): Listing<Stop, StopList> {
    const { prefix, limit } = options;
    return this.listing((cursor) => `/api/v1/stops${query({ prefix, limit, cursor })}`, { options });
  }

  /** Finds the stops whose values some operations would repeat. */
  async compare(namespace: string, body: StopComparison, options: ReadOptions = {}): Promise<Answer<RepeatedStops>> {
    return this.read(`${namespacePath(namespace)}/stops/compare`, { method: 'POST', body, options, expects: 'repeated' });
  }

  /** Stops the values that the plan of an undo names, and ends the other requests that have them. */
  async record(namespace: string, body: StopRecord, options: WriteOptions = {}): Promise<Answer<RecordedStops>> {
    return this.write('POST', `${namespacePath(namespace)}/stops`, { body, options, expects: 'ended', repeatable: 'hedged' });
  }

  /** Lets pipelines propose the values of a change, or of a key, again. */
  async lift(namespace: string, body: StopLift, options: WriteOptions = {}): Promise<Answer<LiftedStops>> {
    return this.write('POST', `${namespacePath(namespace)}/stops/lift`, { body, options, expects: 'keys', repeatable: 'hedged' });
  }
}
