'use client';

import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { Suspense, useState } from 'react';
import { labText } from '../catalogue/lab.ts';
import { text } from '../catalogue.ts';
import { firstGroup, isFresh } from '../shell/live/cluster-summary.ts';
import { FaultTable } from './fault-table.tsx';
import { PlanForm, whyNot } from './plan-form.tsx';
import { ProgressView } from './progress-view.tsx';
import { ResultView } from './result-view.tsx';
import type { Plan } from './run.ts';
import { LAB_NAMESPACE } from './run.ts';
import { Button } from '../ui/button.tsx';
import { Notice } from '../ui/notice.tsx';
import { lazyPart } from '../ui/lazy-part.ts';
import { Page, Panel } from '../ui/page.tsx';
import { usePageKeys } from '../ui/page-keys.ts';
import type { ClusterStatus, GroupStatus } from '../../lib/contract/cluster.ts';
import { placementQuery } from '../shards/queries.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { useMayAct } from '../shell/use-may-act.ts';
import { useLive } from '../shell/live/live-provider.tsx';
import type { Experimenting } from './use-experiment.ts';
import { useExperiment } from './use-experiment.ts';
import type { Faults } from './use-faults.ts';
import { useFaults } from './use-faults.ts';

/** Maximum waiting time of a read. It is long enough to see what the read waits for, and to click the button that ends the wait. */
const WAIT_MS = 10_000;

const RemoveDialog = lazyPart(async () => (await import('./remove-dialog.tsx')).RemoveDialog);

/** Page that writes an entry on one node and immediately reads it on another, and shows the result as a diagram. */
export function LabPage({ lab, via }: { readonly lab: boolean; readonly via: string }): ReactElement {
  const { session } = useConsole();
  const { status } = useLive();
  const group = useLabGroup(status);
  const mayBreak = useMayAct() && lab;
  const nodes = planNodes(status, group);
  const [chosen, setChosen] = useState<Plan | null>(null);
  // By default, the experiment writes on the leader and reads on a follower.
  const wanted: Plan = chosen ?? {
    writer: group?.leader ?? via,
    reader: nodes.find(({ id }) => id !== (group?.leader ?? via))?.id ?? via,
    mode: 'read-your-writes',
    onTimeout: 'fail',
    waitMs: WAIT_MS,
  };
  const plan: Plan = wanted.reader === via ? wanted : { ...wanted, onTimeout: 'fail' };
  const experiment = useExperiment(
    nodes.map(({ id }) => id),
    via,
    status,
  );
  const faults = useFaults(status, via, mayBreak);
  const refused = whyNot(session.role, session.scope, LAB_NAMESPACE);
  const running = experiment.state.kind === 'writing' || experiment.state.kind === 'reading' || experiment.state.kind === 'looking';
  const far = [plan.writer, plan.reader].find((id) => nodes.find((node) => node.id === id)?.reachable === false);

  usePageKeys((event) => {
    if (event.key !== 'Enter' || !(event.ctrlKey || event.metaKey) || running || refused !== null) return;
    event.preventDefault();
    experiment.run(plan);
  });

  return (
    <Page title={labText.title} lead={labText.lead}>
      <div className="flex flex-col gap-4">
        {refused === null ? null : (
          <Notice look="info" title={labText.plan.readOnlyTitle}>
            {refused}
          </Notice>
        )}
        <Panel title={labText.plan.title}>
          <PlanForm
            plan={plan}
            nodes={nodes}
            running={running}
            disabled={refused !== null}
            via={via}
            warning={refused === null && far !== undefined ? labText.plan.unreachableNode(far) : null}
            onChange={setChosen}
            onRun={() => experiment.run(plan)}
          />
        </Panel>
        <LabFaults lab={lab} mayBreak={mayBreak} faults={faults} />
        <Panel title={labText.result.title}>
          <Outcome experiment={experiment} group={group} faults={mayBreak ? faults : null} />
        </Panel>
        <Cleaning />
      </div>
    </Page>
  );
}

/** Returns the group that contains the lab's namespace. */
function useLabGroup(status: ClusterStatus | null): GroupStatus | undefined {
  const { reader } = useConsole();
  const several = status !== null && status.groups.length > 1;
  const placement = useQuery({ ...placementQuery(reader, LAB_NAMESPACE), enabled: several });
  if (status === null) return undefined;
  return status.groups.find(({ id }) => id === placement.data?.data.group) ?? firstGroup(status);
}

function planNodes(status: ClusterStatus | null, group: GroupStatus | undefined) {
  const members = group?.members ?? [];
  return (status?.nodes ?? []).map((node) => {
    const replica = members.find((member) => member.node === node.id);
    const reachable = isFresh(node, node.ageMs);
    const role = reachable && replica !== undefined ? text.cluster.roles[replica.role] : text.cluster.nodeStates[node.state];
    return { id: node.id, role, reachable };
  });
}

function LabFaults({
  lab,
  mayBreak,
  faults,
}: {
  readonly lab: boolean;
  readonly mayBreak: boolean;
  readonly faults: Faults;
}): ReactElement {
  const { command } = useConsole();
  const words = labText.faults;
  if (!lab)
    return (
      <Panel title={words.offTitle}>
        <p className="max-w-[52rem] text-sm text-ink-soft">{words.off}</p>
        <pre className="mt-3 w-fit max-w-full overflow-x-auto rounded-md border bg-sunken px-3 py-2 font-mono text-xs">
          {words.command(command)}
        </pre>
      </Panel>
    );
  if (!mayBreak)
    return (
      <Panel title={words.title}>
        <p className="text-sm text-ink-soft">{words.adminOnly}</p>
      </Panel>
    );
  return (
    <Panel title={words.title} flush>
      <p className="px-4 py-3 text-sm text-ink-soft">{words.lead}</p>
      {faults.error === null ? null : (
        <Notice look="bad" live="assertive" title={words.failed} className="mx-4 mb-3">
          {faults.error}
        </Notice>
      )}
      <FaultTable
        nodes={faults.nodes}
        asked={faults.asked}
        busy={faults.busy}
        onHold={faults.hold}
        onCut={faults.cut}
        onClock={faults.clock}
        onReset={faults.reset}
      />
    </Panel>
  );
}

/** Progress of the running experiment, or its result. */
function Outcome({
  experiment: { state },
  group,
  faults,
}: {
  readonly experiment: Experimenting;
  readonly group: GroupStatus | undefined;
  /** Faults that can be caused on the nodes; null if the reader may not change them. */
  readonly faults: Faults | null;
}): ReactElement {
  switch (state.kind) {
    case 'idle':
      return <p className="py-6 text-center text-sm text-ink-soft">{labText.result.empty}</p>;
    case 'failed':
      return (
        <Notice look="bad" live="assertive" title={labText.progress.failedTitle}>
          {state.message} {labText.progress.failedWrite}
        </Notice>
      );
    case 'done':
      return <ResultView run={state.run} />;
    case 'writing':
    case 'looking':
      return <ProgressView words={state.kind === 'writing' ? labText.progress.writing(state.plan.writer) : labText.progress.looking} />;
    case 'reading': {
      const { plan, version, sinceMs } = state;
      const replica = group?.members.find(({ node }) => node === plan.reader);
      const held = faults?.nodes.find(({ id }) => id === plan.reader)?.lab?.holdApply === true;
      return (
        <ProgressView
          words={labText.progress.reading(plan.reader)}
          wait={plan.mode === 'eventual' ? null : { node: plan.reader, version, sinceMs, appliedIndex: replica?.appliedIndex ?? null }}
          action={
            held ? (
              <Button size="sm" onClick={() => faults.hold(plan.reader, false)}>
                {labText.progress.release(plan.reader)}
              </Button>
            ) : undefined
          }
        />
      );
    }
  }
}

function Cleaning(): ReactElement {
  const { session } = useConsole();
  const [asking, setAsking] = useState(false);
  return (
    <div className="flex flex-wrap items-center justify-between gap-3 text-sm text-ink-soft">
      <p>{labText.plan.namespace(LAB_NAMESPACE)}</p>
      {session.role === 'admin' ? (
        <Button size="sm" onClick={() => setAsking(true)}>
          {labText.plan.remove}
        </Button>
      ) : null}
      <Suspense>{asking ? <RemoveDialog onClose={() => setAsking(false)} /> : null}</Suspense>
    </div>
  );
}
