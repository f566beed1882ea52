import { namespacePath } from '../../contract/api-paths.ts';
import type {
  LiftedStops,
  RecordedStops,
  RepeatedStops,
  Stop,
  StopAgreement,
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
  /** Lists the stops by namespace and key. `prefix` is the start of the namespaces' names, and `from` the earliest time. */
  list(options: ReadOptions & PageOptions & Partial<Record<'prefix' | 'from', string | undefined>> = {}): Listing<Stop, StopList> {
    const { prefix, from, limit } = options;
    return this.listing((cursor) => `/api/v1/stops${query({ prefix, from, limit, cursor })}`, { options });
  }

  /** Finds the stops of the keys of some operations. */
  async compare(namespace: string, body: StopComparison, options: ReadOptions = {}): Promise<Answer<RepeatedStops>> {
    return this.read(`${namespacePath(namespace)}/stops/compare`, { method: 'POST', body, options, expects: 'repeated' });
  }

  /** Stops the keys that the plan of an undo names, and ends the requests of pipelines for them. */
  async record(namespace: string, body: StopRecord, options: WriteOptions = {}): Promise<Answer<RecordedStops>> {
    return this.write('POST', `${namespacePath(namespace)}/stops`, { body, options, expects: 'ended', repeatable: 'hedged' });
  }

  /** Ends the stops with which the files of a pipeline agree, unless they or their entries have changed. `manages` marks the namespace. */
  async agree(namespace: string, body: StopAgreement, options: WriteOptions = {}): Promise<Answer<LiftedStops>> {
    return this.write('POST', `${namespacePath(namespace)}/stops/agree`, { body, options, expects: 'keys', repeatable: 'hedged' });
  }

  /** Lets pipelines change a key, or the keys of a change, again. */
  async lift(namespace: string, body: StopLift, options: WriteOptions = {}): Promise<Answer<LiftedStops>> {
    return this.write('POST', `${namespacePath(namespace)}/stops/lift`, { body, options, expects: 'keys', repeatable: 'hedged' });
  }
}
