/** All commands. A member of `CommandBody` without a declaration does not compile. */
import { applyPublish } from '../change-requests/publish.ts';
import { applyStep } from '../change-requests/step.ts';
import { PUBLISH_FIELDS, STEP_FIELDS } from '../change-requests/types.ts';
import type { CommandBody } from '../types.ts';
import { ACCESS_COMMANDS } from '../identity/commands.ts';
import type { Commands } from './declaration.ts';
import { ENTRY_COMMANDS } from '../entries/commands.ts';
import { MAINTENANCE_COMMANDS } from './maintenance.ts';
import { NEW_NAMESPACE_COMMANDS } from '../new-namespaces/commands.ts';
import { SHARD_COMMANDS } from '../shards/commands.ts';
import { WEBHOOK_COMMANDS } from '../webhooks/commands.ts';
import { USER_COMMANDS } from '../identity/users/commands.ts';
import { ENCRYPTION_COMMANDS } from '../encryption/commands.ts';
import { HOLD_COMMANDS } from '../holds/commands.ts';
import { STOP_COMMANDS } from '../stops/commands.ts';
import { PURGE_COMMANDS } from '../purge/commands.ts';

export const COMMANDS: Commands<CommandBody['type']> = {
  ...ENTRY_COMMANDS,
  ...ACCESS_COMMANDS,
  ...USER_COMMANDS,
  ...WEBHOOK_COMMANDS,
  ...MAINTENANCE_COMMANDS,
  ...SHARD_COMMANDS,
  ...ENCRYPTION_COMMANDS,
  ...PURGE_COMMANDS,
  ...NEW_NAMESPACE_COMMANDS,
  ...HOLD_COMMANDS,
  ...STOP_COMMANDS,
  'step-change': { level: 4, scope: 'namespace', fields: STEP_FIELDS, apply: applyStep },
  'publish-change': { level: 4, scope: 'namespace', fields: PUBLISH_FIELDS, apply: applyPublish },
};
