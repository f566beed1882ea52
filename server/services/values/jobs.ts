/** The work of the value threads. Arguments and results are plain data. */
import type { EntryType } from '../../../lib/contract/model.ts';
import type { ValueViolation } from '../../../lib/values/violation.ts';
import type { SchemaLint } from '../../../lib/values/schema/compile.ts';
import { valueViolation } from '../../../lib/values/value-violation.ts';
import type { MatchJob, MatchResult } from '../../libraries/schema-match/match-job.ts';

export type Job =
  | { readonly kind: 'type'; readonly type: EntryType; readonly value: string }
  | { readonly kind: 'lint'; readonly schema: string }
  | MatchJob;

export interface JobResults {
  readonly type: ValueViolation | null;
  readonly lint: SchemaLint;
  readonly match: MatchResult;
}

export async function runJob(job: Job): Promise<JobResults[Job['kind']]> {
  switch (job.kind) {
    case 'type':
      return valueViolation(job.type, job.value);
    case 'lint':
      return (await import('../../../lib/values/schema/compile.ts')).lintSchema(job.schema);
    case 'match':
      return (await import('../../libraries/schema-match/match-job.ts')).matchValues(job);
  }
}
