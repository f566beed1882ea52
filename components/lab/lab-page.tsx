'use client';

import { useQuery } from '@tanstack/react-query';
import { type ReactElement, Suspense, useState } from 'react';
import { NODE_STATE_LABELS, REPLICA_ROLE_LABELS } from '../cluster/node-labels.ts';
import { firstGroup, isFresh } from '../shell/live/cluster-summary.ts';
import { FaultTable } from './fault-table.tsx';
import { PlanForm, denialReason } from './plan-form.tsx';
import { ProgressView } from './progress-view.tsx';
import { ResultView } from './result-view.tsx';
import { LAB_NAMESPACE, type Plan } from './run.ts';
import { Button } from '../ui/button.tsx';
import { Notice } from '../ui/notice.tsx';
import { lazyPart } from '../ui/lazy-part.ts';
import { Panel } from '../ui/page.tsx';
import { usePageKeys } from '../ui/page-keys.ts';
import type { ClusterStatus, GroupStatus } from '../../lib/contract/cluster.ts';
import { placementQuery } from '../shell/queries/placement.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { useLive } from '../shell/live/live-provider.tsx';
import { type ExperimentControls, useExperiment } from './use-experiment.ts';
import { type Faults, useFaults } from './use-faults.ts';
import { useIsClusterAdmin } from '../shell/permissions.ts';
import { ConsolePage } from '../shell/console-page.tsx';

/** Maximum waiting time of a read. It is long enough to see what the read waits for, and to click the button that ends the wait. */
const WAIT_MS = 10_000;

const RemoveDialog = lazyPart(async () => (await import('./remove-dialog.tsx')).RemoveDialog);

/** Page that writes an entry on one node and immediately reads it on another, and shows the result as a diagram. */
export function LabPage({ lab, via }: { readonly lab: boolean; readonly via: string }): ReactElement {
  const { session } = useConsole();
  const { status } = useLive();
  const group = useLabGroup(status);
  const mayInject = useIsClusterAdmin() && lab;
  const nodes = planNodes(status, group);
  const [chosenPlan, setChosenPlan] = useState<Plan | null>(null);
  // By default, the experiment writes on the leader and reads on a follower.
  const requestedPlan: Plan = chosenPlan ?? {
    writeNode: group?.leader ?? via,
    readNode: nodes.find(({ id }) => id !== (group?.leader ?? via))?.id ?? via,
    mode: 'read-your-writes',
    onTimeout: 'fail',
    waitMs: WAIT_MS,
  };
  const plan: Plan = requestedPlan.readNode === via ? requestedPlan : { ...requestedPlan, onTimeout: 'fail' };
  const experiment = useExperiment(
    nodes.map(({ id }) => id),
    via,
    status,
  );
  const faults = useFaults(status, via, mayInject);
  const denial = denialReason(session.role, session.scope, LAB_NAMESPACE);
  const running = experiment.state.kind === 'writing' || experiment.state.kind === 'reading' || experiment.state.kind === 'looking';
  const downNode = [plan.writeNode, plan.readNode].find((id) => nodes.find((node) => node.id === id)?.reachable === false);

  usePageKeys((event) => {
    if (event.key !== 'Enter' || !(event.ctrlKey || event.metaKey) || running || denial !== null) return;
    event.preventDefault();
    experiment.run(plan);
  });

  return (
    <ConsolePage title="Cluster" lead="Write on one node, read on another right away, and see what happens.">
      <div className="flex flex-col gap-4">
        {denial === null ? null : (
          <Notice variant="info" title="You can look, but not run experiments">
            {denial}
          </Notice>
        )}
        <Panel title="The experiment">
          <PlanForm
            plan={plan}
            nodes={nodes}
            running={running}
            disabled={denial !== null}
            via={via}
            warning={
              denial === null && downNode !== undefined ? `${downNode} cannot be reached right now, so the request would fail.` : null
            }
            onChange={setChosenPlan}
            onRun={() => experiment.run(plan)}
          />
        </Panel>
        <LabFaults lab={lab} mayInject={mayInject} faults={faults} />
        <Panel title="Result">
          <Outcome experiment={experiment} group={group} faults={mayInject ? faults : null} />
        </Panel>
        <Cleanup />
      </div>
    </ConsolePage>
  );
}

/** Returns the group that contains the lab's namespace. */
function useLabGroup(status: ClusterStatus | null): GroupStatus | undefined {
  const { api } = useConsole();
  const isSharded = status !== null && status.groups.length > 1;
  const placement = useQuery({ ...placementQuery(api, LAB_NAMESPACE), enabled: isSharded });
  if (status === null) return undefined;
  return status.groups.find(({ id }) => id === placement.data?.data.group) ?? firstGroup(status);
}

function planNodes(status: ClusterStatus | null, group: GroupStatus | undefined) {
  const members = group?.members ?? [];
  return (status?.nodes ?? []).map((node) => {
    const replica = members.find((member) => member.node === node.id);
    const reachable = isFresh(node, node.ageMs);
    const role = reachable && replica !== undefined ? REPLICA_ROLE_LABELS[replica.role] : NODE_STATE_LABELS[node.state];
    return { id: node.id, role, reachable };
  });
}

function LabFaults({
  lab,
  mayInject,
  faults,
}: {
  readonly lab: boolean;
  readonly mayInject: boolean;
  readonly faults: Faults;
}): ReactElement {
  const { command } = useConsole();
  if (!lab)
    return (
      <Panel title="Faults can only be injected in lab mode">
        <p className="max-w-[52rem] text-sm text-ink-soft">
          When a cluster is started with CONFMAN_LAB=1, this page can pause a follower, cut network links and change clocks, so that you can
          see how each mode behaves. The experiment itself works here, too. Never use lab mode with real data.
        </p>
        <pre className="mt-3 w-fit max-w-full overflow-x-auto rounded-md border bg-sunken px-3 py-2 font-mono text-xs">
          CONFMAN_LAB=1 {command} up
        </pre>
      </Panel>
    );
  if (!mayInject)
    return (
      <Panel title="Inject faults">
        <p className="text-sm text-ink-soft">This cluster runs in lab mode. Only administrators inject faults.</p>
      </Panel>
    );
  return (
    <Panel title="Inject faults" flush>
      <p className="px-4 py-3 text-sm text-ink-soft">
        Pause applying on a follower, then run the experiment in each mode: eventual returns the old value, read-your-writes and
        linearizable wait for the new one.
      </p>
      {faults.error === null ? null : (
        <Notice variant="bad" live="assertive" title="Something went wrong" className="mx-4 mb-3">
          {faults.error}
        </Notice>
      )}
      <FaultTable faults={faults} />
    </Panel>
  );
}

/** Progress of the running experiment, or its result. */
function Outcome({
  experiment: { state },
  group,
  faults,
}: {
  readonly experiment: ExperimentControls;
  readonly group: GroupStatus | undefined;
  /** Faults that can be caused on the nodes; null if the user may not change them. */
  readonly faults: Faults | null;
}): ReactElement {
  switch (state.kind) {
    case 'idle':
      return <p className="py-6 text-center text-sm text-ink-soft">Run the experiment to see who sent what to whom, and when.</p>;
    case 'failed':
      return (
        <Notice variant="bad" live="assertive" title="The experiment failed">
          {state.message} The write was not confirmed, so there was nothing to read.
        </Notice>
      );
    case 'done':
      return <ResultView run={state.run} />;
    case 'writing':
    case 'looking':
      return (
        <ProgressView label={state.kind === 'writing' ? `Writing on ${state.plan.writeNode}` : 'Asking the nodes for their timings'} />
      );
    case 'reading': {
      const { plan, version, sinceMs } = state;
      const replica = group?.members.find(({ node }) => node === plan.readNode);
      const isPaused = faults?.nodes.find(({ id }) => id === plan.readNode)?.lab?.holdApply === true;
      return (
        <ProgressView
          label={`Reading on ${plan.readNode}`}
          wait={plan.mode === 'eventual' ? null : { node: plan.readNode, version, sinceMs, appliedIndex: replica?.appliedIndex ?? null }}
          action={
            isPaused ? (
              <Button size="sm" onClick={() => faults.setPaused(plan.readNode, false)}>
                Resume applying on {plan.readNode}
              </Button>
            ) : undefined
          }
        />
      );
    }
  }
}

function Cleanup(): ReactElement {
  const { session } = useConsole();
  const [confirming, setConfirming] = useState(false);
  return (
    <div className="flex flex-wrap items-center justify-between gap-3 text-sm text-ink-soft">
      <p>The experiment writes only to the namespace {LAB_NAMESPACE}, which you can delete at any time.</p>
      {session.role === 'admin' ? (
        <Button size="sm" onClick={() => setConfirming(true)}>
          Delete that namespace
        </Button>
      ) : null}
      <Suspense>{confirming ? <RemoveDialog onClose={() => setConfirming(false)} /> : null}</Suspense>
    </div>
  );
}
