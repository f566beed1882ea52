/** Records a configuration change that has taken effect: the configuration, its members, and an event for each that joined or left. */
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { assert } from '../../../lib/kernel/assert.ts';
import type { ConfState } from '../../raft/types.ts';
import { withSuccessors } from '../../shards/succession.ts';
import { SUCCESSION_LEVEL } from '../levels.ts';
import type { MemberInfo } from '../member-info.ts';
import { parseRegistry, registryContent } from '../shards/registry-content.ts';
import type { ApplyInput } from '../types.ts';
import type { ApplyContext } from './context.ts';

function sortedById(members: readonly MemberInfo[]): readonly MemberInfo[] {
  return members.toSorted((a, b) => (a.id < b.id ? -1 : a.id > b.id ? 1 : 0));
}

function memberLabel(member: MemberInfo): string {
  return `${member.id} (${member.peer}, ${member.url})${member.readReplica === true ? ', a read replica' : ''}`;
}

function recordSuccessors({ statements }: ApplyContext, before: readonly MemberInfo[], after: readonly MemberInfo[]): void {
  const registry = withSuccessors(parseRegistry(statements.registry.get()), before, after);
  if (registry !== null) statements.putRegistry.run({ epoch: registry.epoch, content: registryContent(registry) });
}

/**
 * @param members members before the change
 * @param confBefore configuration before the change
 * @returns the members after the change
 */
export function applyConfChange(
  context: ApplyContext,
  input: ApplyInput,
  members: readonly MemberInfo[],
  confBefore: ConfState,
): readonly MemberInfo[] {
  const { confState } = input;
  assert(confState !== undefined, `the configuration change at ${input.entry.index} comes without the configuration it led to`);
  const membersAfter = sortedById(input.members ?? members);
  context.statements.updateCluster.run({ confState: JSON.stringify(confState), members: JSON.stringify(membersAfter) });
  // The other groups follow the members of `default`. If each of them wrote events, one change would look like many.
  if (context.group !== DEFAULT_GROUP) return membersAfter;
  const membersBefore = sortedById(members);
  if (context.progress.level >= SUCCESSION_LEVEL) recordSuccessors(context, membersBefore, membersAfter);
  for (const member of membersAfter) {
    if (!membersBefore.some((one) => one.id === member.id)) context.audit({ action: 'member.added', message: memberLabel(member) });
  }
  for (const member of membersBefore) {
    if (!membersAfter.some((one) => one.id === member.id)) context.audit({ action: 'member.removed', message: memberLabel(member) });
  }
  for (const member of membersAfter) {
    if (confBefore.learners.includes(member.id) && confState.voters.includes(member.id))
      context.audit({ action: 'member.promoted', message: memberLabel(member) });
    const previous = membersBefore.find((one) => one.id === member.id);
    if (previous !== undefined && previous.readReplica !== member.readReplica)
      context.audit({
        action: 'member.role-changed',
        message: memberLabel(member) + (previous.readReplica === true ? ', no longer a read replica' : ''),
      });
  }
  return membersAfter;
}
