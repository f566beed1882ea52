'use client';

import { type ReactElement, useRef, useState } from 'react';
import { pluralize } from '../ui/format.ts';
import type { Mark } from './marks.ts';
import { parsePartitions, partitionsText } from './ranges.ts';
import { activeGroups, FIRST_GROUP, stayRequest } from './preconditions.ts';
import { namespaceError } from '../../lib/contract/names.ts';
import type { Registry, ShardMove, ShardRoute } from '../../lib/contract/schemas/shards.ts';
import { isGroupId } from '../../lib/contract/token.ts';
import { ChangeDialog, type ChangeDialogProps, type ShardRequest } from './change-dialog.tsx';
import { TextField, SelectField, Options, IDENTIFIER_INPUT } from '../ui/form-fields.tsx';

/** A change whose dialog is open. */
export type ShardAction =
  | { readonly kind: 'create' }
  | { readonly kind: 'retire'; readonly group: string }
  | { readonly kind: 'route'; readonly route: ShardRoute | null }
  | { readonly kind: 'unroute'; readonly route: ShardRoute }
  | { readonly kind: 'partitions'; readonly picked: readonly number[] }
  | { readonly kind: 'rebalance' }
  | { readonly kind: 'abort'; readonly move: ShardMove }
  | { readonly kind: 'retry' }
  | { readonly kind: 'stay'; readonly move: ShardMove };

/** Props of the parts of the page that show the registry and offer changes. */
export interface RegistryViewProps {
  readonly registry: Registry;
  readonly marks: ReadonlyMap<string, Mark>;
  /** Opens the dialog of a change; null if the user may not make changes, or none are possible. */
  readonly onAction: ((action: ShardAction) => void) | null;
}

export interface ShardDialogProps {
  readonly action: ShardAction;
  readonly registry: Registry;
  readonly nodes: readonly string[];
  readonly marks: ReadonlyMap<string, Mark>;
  readonly onClose: () => void;
}

/** Dialog for any change. */
export function ShardDialog(props: ShardDialogProps): ReactElement {
  switch (props.action.kind) {
    case 'create':
      return <CreateDialog {...props} />;
    case 'route':
      return <RouteDialog {...props} route={props.action.route} />;
    case 'partitions':
      return <PartitionsDialog {...props} picked={props.action.picked} />;
    default:
      return <PromptDialog {...props} action={props.action} />;
  }
}

type SimpleAction = Exclude<ShardAction, { readonly kind: 'create' | 'route' | 'partitions' }>;

type Prompt = Pick<ChangeDialogProps, 'title' | 'submit' | 'submitting' | 'done' | 'danger' | 'confirm' | 'idle' | 'plain' | 'request'> & {
  readonly body: string;
};

/** Dialog for changes without fields. */
function PromptDialog({
  action,
  registry,
  marks,
  onClose,
}: Omit<ShardDialogProps, 'action'> & { readonly action: SimpleAction }): ReactElement {
  const { body, ...prompt } = promptOf(action, registry);
  return (
    <ChangeDialog {...prompt} onInvalid={null} epoch={registry.epoch} marks={marks} onClose={onClose}>
      <Lead>{body}</Lead>
    </ChangeDialog>
  );
}

function promptOf(action: SimpleAction, registry: Registry): Prompt {
  switch (action.kind) {
    case 'retire': {
      const { group } = action;
      return {
        title: `Retire ${group} for good?`,
        body: `${group} will be removed once its history has been moved to default. Its name can never be used again.`,
        submit: 'Retire group',
        submitting: 'Retiring',
        done: `Retiring ${group}`,
        danger: true,
        confirm: { label: `Type ${group} to confirm`, name: group },
        request: { id: `retire ${group}`, send: (shards, options) => shards.deleteGroup(group, options) },
      };
    }
    case 'unroute': {
      const { prefix } = action.route;
      return {
        title: `Remove the route of ${prefix}?`,
        body: 'Its namespaces move to where a shorter prefix, or their partition, puts them.',
        submit: 'Remove',
        submitting: 'Removing',
        done: `Route of ${prefix} removed`,
        danger: true,
        request: { id: `unroute ${prefix}`, send: (shards, options) => shards.deleteRoute(prefix, options) },
      };
    }
    case 'rebalance': {
      const request: ShardRequest = { id: 'rebalance', send: (shards, options) => shards.rebalance(options) };
      return {
        title: 'Rebalance the partitions?',
        body: 'Every active group gets an equal share of the 256 partitions, with as few moves as possible. Prefix routes stay as they are.',
        submit: 'Rebalance',
        submitting: 'Rebalancing',
        done: 'Rebalancing has started',
        idle: 'The partitions are already evenly distributed.',
        request,
      };
    }
    default:
      return movePromptOf(action, registry);
  }
}

function movePromptOf(action: Extract<SimpleAction, { readonly kind: 'abort' | 'retry' | 'stay' }>, registry: Registry): Prompt {
  switch (action.kind) {
    case 'abort': {
      const { id, from, to } = action.move;
      return {
        title: `Cancel the move ${id}?`,
        body: `The data stays in ${from}, unless ${to} has already taken over. No changes are lost either way.`,
        submit: 'Cancel move',
        submitting: 'Cancelling',
        done: `Cancelling ${id}`,
        danger: true,
        plain: true,
        request: { id: `abort ${id}`, send: (shards, options) => shards.abortMove(id, options) },
      };
    }
    case 'retry': {
      const to = registry.partitions[0] ?? FIRST_GROUP;
      // The partition is already routed to this group, so nothing changes except that undone moves are announced again.
      const request: ShardRequest = { id: 'retry', send: (shards, options) => shards.movePartitions({ partitions: [0], to }, options) };
      return {
        title: 'Try the move again?',
        body: 'The part of the last change that was reverted starts again.',
        submit: 'Try again',
        submitting: 'Starting',
        done: 'The move has started again',
        request,
      };
    }
    case 'stay': {
      const { id, from } = action.move;
      const stay = stayRequest(action.move, registry);
      const send: ShardRequest['send'] = (shards, options) =>
        stay !== null && 'prefix' in stay
          ? shards.putRoute({ prefix: stay.prefix, group: from }, options)
          : shards.movePartitions({ partitions: [...(stay?.partitions ?? [])], to: from }, options);
      const request = stay === null ? null : { id: `stay ${id}`, send };
      return {
        title: `Keep the data of ${id} in ${from}?`,
        body: `The routes are changed back, so that the data stays in ${from}.`,
        submit: 'Keep it there',
        submitting: 'Changing',
        done: 'Routes changed',
        request,
      };
    }
  }
}

function Lead({ children }: { readonly children: string }): ReactElement {
  return <p className="text-sm text-ink-soft">{children}</p>;
}

function CreateDialog({ registry, nodes, marks, onClose }: ShardDialogProps): ReactElement {
  const field = useRef<HTMLInputElement>(null);
  const [id, setId] = useState('');
  const [excluded, setExcluded] = useState<ReadonlySet<string>>(new Set());
  const [showErrors, setShowErrors] = useState(false);
  const name = id.trim();
  const members = nodes.filter((node) => !excluded.has(node));
  const isNameTaken = registry.groups.some((group) => group.id === name);
  const errors = {
    id: isNameTaken
      ? `The name ${name} is taken, or belonged to a retired group`
      : isGroupId(name)
        ? null
        : 'Start with a lower-case letter, then use up to 31 characters from a-z, 0-9 and -',
    members: members.length === 0 ? 'Select at least one node' : null,
  };
  const chosenMembers = excluded.size === 0 ? null : members;
  const request: ShardRequest | null =
    errors.id !== null || errors.members !== null
      ? null
      : {
          id: `create ${name} ${chosenMembers?.join(',') ?? ''}`,
          send: (shards, options) =>
            shards.createGroup({ id: name, ...(chosenMembers === null ? {} : { members: chosenMembers }) }, options),
        };
  return (
    <ChangeDialog
      title="Create a group"
      submit="Create group"
      submitting="Creating"
      done={`Group ${name} created`}
      request={request}
      onInvalid={() => setShowErrors(true)}
      epoch={registry.epoch}
      marks={marks}
      initialFocus={field}
      onClose={onClose}
    >
      <Lead>The new group starts empty. Route prefixes or partitions to it afterwards.</Lead>
      <TextField
        label="Name"
        hint="Starts with a lower-case letter, followed by lower-case letters, digits and hyphens. It cannot be changed later."
        error={showErrors || isNameTaken ? errors.id : null}
        {...IDENTIFIER_INPUT}
        ref={field}
        value={id}
        maxLength={32}
        onChange={(event) => setId(event.target.value)}
      />
      <fieldset>
        <legend className="text-sm font-medium">Nodes</legend>
        <div className="mt-1 flex flex-wrap gap-x-4 gap-y-1.5">
          {nodes.map((node) => (
            <label key={node} className="flex min-h-6 cursor-pointer items-center gap-2 font-mono text-sm">
              <input
                type="checkbox"
                checked={!excluded.has(node)}
                onChange={({ target: { checked } }) => {
                  const next = new Set(excluded);
                  if (checked) next.delete(node);
                  else next.add(node);
                  setExcluded(next);
                }}
                className="size-4 accent-accent"
              />
              {node}
            </label>
          ))}
        </div>
        <p className={errors.members === null ? 'mt-1 text-xs text-ink-faint' : 'mt-1 text-xs text-bad'}>
          {errors.members ??
            (excluded.size === 0
              ? 'Groups on all nodes also extend to nodes that you add later.'
              : members.length < 3
                ? `With ${pluralize(members.length, 'node', 'nodes')}, the group stops working if one of them fails.`
                : '')}
        </p>
      </fieldset>
    </ChangeDialog>
  );
}

function GroupSelect({
  registry,
  value,
  hint,
  error,
  onChange,
}: {
  readonly registry: Registry;
  readonly value: string;
  readonly hint?: string | undefined;
  readonly error: string | null;
  readonly onChange: (group: string) => void;
}): ReactElement {
  return (
    <SelectField
      label="To group"
      hint={hint}
      error={error}
      value={value}
      className="font-mono"
      onChange={(event) => onChange(event.target.value)}
    >
      <option value="">Choose a group</option>
      <Options values={activeGroups(registry).map(({ id }) => id)} />
    </SelectField>
  );
}

function RouteDialog({ registry, marks, onClose, route }: ShardDialogProps & { readonly route: ShardRoute | null }): ReactElement {
  const field = useRef<HTMLInputElement>(null);
  const [typed, setTyped] = useState('');
  const [group, setGroup] = useState('');
  const [showErrors, setShowErrors] = useState(false);
  const prefix = route?.prefix ?? typed.trim().replace(/^\//, '').replace(/\/\*$/, '');
  const existing = registry.routes.find((one) => one.prefix === prefix);
  const errors = {
    prefix: route === null ? namespaceError(prefix) : null,
    group: group === '' ? 'Choose a group' : existing?.group === group ? `${prefix} is already routed to ${group}` : null,
  };
  const request: ShardRequest | null =
    errors.prefix !== null || errors.group !== null
      ? null
      : { id: `route ${prefix} ${group}`, send: (shards, options) => shards.putRoute({ prefix, group }, options) };
  return (
    <ChangeDialog
      title={route === null ? 'Add route' : `Move ${route.prefix}`}
      submit={route === null ? 'Add route' : 'Move route'}
      submitting="Routing"
      done={`${prefix} is now routed to ${group}`}
      request={request}
      onInvalid={() => setShowErrors(true)}
      epoch={registry.epoch}
      marks={marks}
      initialFocus={route === null ? field : undefined}
      onClose={onClose}
    >
      {route === null ? (
        <TextField
          label="Prefix"
          hint="Applies to this namespace and everything below it, for example teams/payments."
          error={showErrors ? errors.prefix : null}
          {...IDENTIFIER_INPUT}
          ref={field}
          value={typed}
          maxLength={700}
          onChange={(event) => setTyped(event.target.value)}
        />
      ) : null}
      <GroupSelect
        registry={registry}
        value={group}
        hint={existing && `${prefix} is now routed to ${existing.group}.`}
        error={showErrors || (group !== '' && existing?.group === group) ? errors.group : null}
        onChange={setGroup}
      />
    </ChangeDialog>
  );
}

function PartitionsDialog({ registry, marks, onClose, picked }: ShardDialogProps & { readonly picked: readonly number[] }): ReactElement {
  const field = useRef<HTMLInputElement>(null);
  const [typed, setTyped] = useState(partitionsText(picked));
  const [group, setGroup] = useState('');
  const [showErrors, setShowErrors] = useState(false);
  const { partitions, invalidPart } = parsePartitions(typed);
  const isUnchanged = partitions !== null && partitions.length > 0 && partitions.every((each) => registry.partitions[each] === group);
  const errors = {
    which:
      invalidPart === null
        ? partitions.length === 0
          ? 'Enter at least one partition'
          : null
        : `${invalidPart} is not a partition or a range of partitions`,
    group: group === '' ? 'Choose a group' : isUnchanged ? `${group} already has all of them` : null,
  };
  const request: ShardRequest | null =
    partitions === null || errors.which !== null || errors.group !== null
      ? null
      : {
          id: `partitions ${partitions.join(',')} ${group}`,
          send: (shards, options) => shards.movePartitions({ partitions: [...partitions], to: group }, options),
        };
  return (
    <ChangeDialog
      title="Move partitions"
      submit="Move"
      submitting="Moving"
      done={`${pluralize(partitions?.length ?? 0, 'partition', 'partitions')} routed to ${group}`}
      request={request}
      onInvalid={() => setShowErrors(true)}
      epoch={registry.epoch}
      marks={marks}
      initialFocus={field}
      onClose={onClose}
    >
      <TextField
        label="Partitions"
        hint="Numbers and ranges from 0 to 255, for example 0-15, 32."
        error={showErrors || invalidPart !== null ? errors.which : null}
        {...IDENTIFIER_INPUT}
        ref={field}
        value={typed}
        onChange={(event) => setTyped(event.target.value)}
      />
      <GroupSelect registry={registry} value={group} error={showErrors || isUnchanged ? errors.group : null} onChange={setGroup} />
    </ChangeDialog>
  );
}
