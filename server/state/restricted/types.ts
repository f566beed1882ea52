/** The fields of the command that audits reads of restricted values. */
import { type Infer, type InferShape, checked, count, list, nullable, object, oneOf, text } from '../commands/fields.ts';

/** Maximum number of events in one command. Each takes an ordinal of the audit. */
const AUDITED_READS_MAX = 200;

const read = object({
  action: checked(oneOf(['secret.revealed', 'backup.created', 'secret.refused']), (action, coding) => {
    if (action === 'secret.refused') coding.needs(6);
  }),
  actor: object({ keyId: text, name: text }),
  namespace: nullable(text),
  key: nullable(text),
  revision: nullable(count),
  message: text,
});
export type AuditedRead = Infer<typeof read>;

export const AUDIT_READS_FIELDS = {
  reads: checked(list(read), ({ length }, coding) => {
    if (length > AUDITED_READS_MAX) coding.reject(`a command audits at most ${AUDITED_READS_MAX} reads, not ${length}`);
  }),
};
export type AuditReadsBody = { readonly type: 'audit-reads' } & InferShape<typeof AUDIT_READS_FIELDS>;
