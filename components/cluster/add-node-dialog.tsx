'use client';

import { useMutation } from '@tanstack/react-query';
import { type ReactElement, useState } from 'react';
import { nodeFailuresText } from '../../lib/contract/cluster-health.ts';
import { JoinProgress } from './join-progress.tsx';
import { joiningOf, removalEffect, STANDBY_HINT, joiningTitle } from './joining.ts';
import { CheckField, fieldText, TextField, IDENTIFIER_INPUT } from '../ui/form-fields.tsx';
import { FormDialog } from '../shell/writes/form-dialog.tsx';
import type { ClusterStatus } from '../../lib/contract/cluster.ts';
import { baseUrlError, hostPortError, nodeIdError } from '../../lib/contract/names.ts';
import type { AddMemberRequest } from '../../lib/contract/schemas/cluster.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { MEMBER_TIMEOUT_MS, memberFailure } from './member-failure.ts';
import { fullClient } from '../../lib/client/create-client.ts';
import { InfoDialog } from '../ui/info-dialog.tsx';
import { RadioCards } from '../ui/radio-cards.tsx';

export interface AddDialogProps {
  readonly status: ClusterStatus;
  /** Node that the new one replaces; null if it is an additional one. */
  readonly replaces: string | null;
  readonly onClose: () => void;
}

/** Dialog that adds a node. It then shows the command that starts the node, and its progress. */
export function AddDialog({ status, replaces, onClose }: AddDialogProps): ReactElement {
  const { api, command } = useConsole();
  const oldNode = status.nodes.find(({ id }) => id === replaces) ?? null;
  const alive = oldNode?.state === 'live';
  const [replacesDisk, setReplacesDisk] = useState(oldNode !== null && !alive);
  const [readReplica, setReadReplica] = useState(false);
  const [errors, setErrors] = useState<Readonly<Record<string, string | null>>>({});
  const add = useMutation({
    mutationFn: (body: AddMemberRequest) => fullClient(api.client).cluster.addMember(body, { timeoutMs: MEMBER_TIMEOUT_MS }),
  });
  const added = add.data === undefined ? null : joiningOf(status, add.data.data.id, add.data.data.incarnation);

  const submit = (form: FormData): void => {
    const body =
      replacesDisk && oldNode?.peer !== undefined
        ? { id: oldNode.id, peer: oldNode.peer, url: oldNode.url }
        : { id: fieldText(form, 'id'), peer: fieldText(form, 'peer'), url: fieldText(form, 'url').replace(/\/$/, '') };
    const fieldErrors = replacesDisk ? {} : errorsOf(body, status);
    setErrors(fieldErrors);
    if (Object.values(fieldErrors).every((error) => error === null))
      add.mutate({ ...body, ...(replaces === null ? { readReplica: readReplica || undefined } : { replaces }) });
  };

  if (add.data !== undefined)
    return (
      <InfoDialog
        title={joiningTitle(add.data.data.id, add.data.data.replaces === add.data.data.id ? null : add.data.data.replaces)}
        onClose={onClose}
      >
        <JoinProgress
          status={status}
          joining={
            added ?? {
              node: add.data.data.id,
              peer: add.data.data.peer,
              url: add.data.data.url,
              step: 'awaited',
              behind: null,
              replaces: null,
              readReplica: add.data.data.role === 'read-replica',
            }
          }
          joinUrl={status.nodes.find(({ id }) => id === status.node)?.url ?? ''}
          program={command}
        />
        {added?.step === 'votes' ? null : (
          <p className="text-xs text-ink-faint">
            You can close this dialog: the page keeps showing the progress. {add.data.data.role === 'learner' ? STANDBY_HINT : null}
          </p>
        )}
      </InfoDialog>
    );

  return (
    <FormDialog
      title={replaces === null ? 'Add a node' : `Replace ${replaces}?`}
      description={replaces === null ? 'Add the node here, then start it. It copies the data while the cluster keeps working.' : undefined}
      initialFocus={replaces === null ? undefined : 'cancel'}
      submit={replaces === null ? 'Add node' : 'Replace node'}
      submitting={replaces === null ? 'Adding' : 'Replacing'}
      pending={add.isPending}
      error={add.error === null ? null : memberFailure(add.error)}
      onSubmit={submit}
      onClose={onClose}
    >
      {oldNode === null ? null : <ReplacementChoice node={oldNode.id} alive={alive} disk={replacesDisk} onChange={setReplacesDisk} />}
      {replacesDisk ? null : <Fields errors={errors} />}
      {replaces === null ? (
        <>
          <CheckField checked={readReplica} onChange={setReadReplica}>
            Read replica, for another region
          </CheckField>
          <p className="text-sm text-ink-soft">
            {readReplica
              ? 'It serves reads and forwards writes. It never votes, and delays no write.'
              : `It gets a vote once it has caught up. ${addedVoterText(status)}`}
          </p>
        </>
      ) : null}
    </FormDialog>
  );
}

function errorsOf({ id, peer, url }: AddMemberRequest, { nodes }: ClusterStatus): Readonly<Record<'id' | 'peer' | 'url', string | null>> {
  return {
    id: nodes.some((node) => node.id === id) ? `${id} is already a member.` : nodeIdError(id),
    peer: hostPortError(peer),
    url: baseUrlError(url),
  };
}

/** Describes how one more voter changes the majority. */
function addedVoterText(status: ClusterStatus): string {
  const { left: voters, spare } = removalEffect(status, '');
  return majorityText(voters + 1, Math.max(0, Math.ceil((voters + 1) / 2) - 1), spare);
}

function Fields({ errors }: { readonly errors: Readonly<Record<string, string | null>> }): ReactElement {
  return (
    <>
      <TextField label="Name" hint="The value of its id setting." error={errors['id']} {...IDENTIFIER_INPUT} name="id" maxLength={63} />
      <TextField
        label="Peer address"
        hint="Host and port where the other nodes can reach it, such as node4.example.com:8444."
        error={errors['peer']}
        {...IDENTIFIER_INPUT}
        name="peer"
        maxLength={300}
      />
      <TextField
        label="Public address"
        hint="Base URL where clients can reach it, such as https://node4.example.com:8443."
        error={errors['url']}
        {...IDENTIFIER_INPUT}
        name="url"
        maxLength={500}
        inputMode="url"
      />
    </>
  );
}

const REPLACEMENTS = [
  ['disk', 'The same node with an empty disk', 'after a lost or damaged disk'],
  ['node', 'Another node', 'to move to another machine'],
] as const;

function ReplacementChoice({
  node,
  alive,
  disk,
  onChange,
}: {
  readonly node: string;
  readonly alive: boolean;
  readonly disk: boolean;
  readonly onChange: (disk: boolean) => void;
}): ReactElement {
  return (
    <>
      <RadioCards
        legend="Replacement"
        name="how"
        options={REPLACEMENTS}
        value={disk ? 'disk' : 'node'}
        onChange={(way) => onChange(way === 'disk')}
      />
      <p className="text-sm text-ink-soft">
        {disk
          ? `The old ${node} leaves at once, and the cluster waits for a new one with the same name and addresses. Never start the node with its old disk again: it would be rejected.`
          : `${node} keeps voting until the new node has caught up. Then they switch in one step, and ${node} stops by itself.`}{' '}
        {disk && alive ? (
          <strong className="font-medium text-warn">{node} is still running with its current disk. Stop it first.</strong>
        ) : null}
      </p>
    </>
  );
}

function majorityText(voters: number, spare: number, spareNow: number): string {
  return spare > spareNow
    ? `There will be ${voters} voting nodes. That tolerates ${nodeFailuresText(spare)}.`
    : `There will be ${voters} voting nodes. That tolerates no more failures than now: three or five are best.`;
}
