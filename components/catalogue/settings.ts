import { count } from './words.ts';

/** Approval and schemas in the Settings dialog. */
export const settingsText = {
  review: 'Require approval',
  reviewHint: 'Entries then change only through change requests.',
  approvals: 'Approvals',
  approvers: 'Approvers',
  approversHint: 'Access rules, separated by commas. By default, all editors and administrators.',
  trusted: 'Trusted proposers',
  trustedHint: 'API keys and workload rules whose requests need no extra approval.',
  emergency: 'Administrators may publish in an emergency',
  except: 'Exempt paths',
  exceptHint: 'Environments without this protection, approval and schemas, for example dev, staging.',
  schemas: 'Schemas',
  schema: (n: number) => `Schema ${n}`,
  add: 'Add schema',
  remove: 'Remove schema',
  keys: 'Key or pattern',
  kind: 'Rule',
  kinds: { range: 'Number range', values: 'Allowed values', pattern: 'Regular expression', url: 'URL', json: 'JSON Schema' },
  minimum: 'Minimum',
  maximum: 'Maximum',
  integer: 'Integer',
  derive: 'Derive from value',
  noEntry: (key: string) => `There is no entry ${key} here to derive a schema from`,
  notJson: (reason: string) => `A schema is not valid JSON: ${reason}`,
  findings: 'Check this before saving',
  couldApprove: (n: number) => `${count(n, 'user', 'users')} could approve. The author of a request does not count`,
  weaker: (what: string) => `Weaker: ${what}`,
  mismatches: (n: number, complete: boolean) =>
    `${complete ? '' : 'At least '}${count(n, 'stored entry does', 'stored entries do')} not match. Such entries stay readable, but their next write must match`,
  confirm: 'Confirm and save',
} as const;
