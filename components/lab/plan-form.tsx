import { Play } from 'lucide-react';
import type { ReactElement } from 'react';
import { Button } from '../ui/button.tsx';
import { cx } from '../ui/cx.ts';
import { formatNumber } from '../ui/format.ts';
import { Kbd } from '../ui/kbd.tsx';
import { useHydrated } from '../ui/use-hydrated.ts';
import { LAB_MODES, type LabMode, type Plan } from './run.ts';
import { covers } from '../../lib/contract/scope.ts';
import { SelectField } from '../ui/form-fields.tsx';

const MODE_LABELS = { eventual: 'eventual', 'read-your-writes': 'read-your-writes', linearizable: 'linearizable' } as const;

const MODE_HINTS = {
  eventual: 'The node answers at once with what it has. Fast, but possibly out of date.',
  'read-your-writes': 'The read carries the token of your write. The node answers once it has applied that write.',
  linearizable: 'The node first asks the leader what is committed. Always current, even without a token, at the cost of one more request.',
} as const;

export interface PlanNode {
  readonly id: string;
  /** Role of the node, or the reason why it has none. */
  readonly role: string;
  readonly reachable: boolean;
}

export interface PlanFormProps {
  readonly plan: Plan;
  readonly nodes: readonly PlanNode[];
  readonly running: boolean;
  /** Whether the user may not run the experiment. The page explains why. */
  readonly disabled: boolean;
  /**
   * Node that serves this page. A request can be forwarded only once, so a node that is reached through this one does not forward reads
   * itself.
   */
  readonly via: string;
  /** Warning if the experiment can be run but will probably fail; null otherwise. */
  readonly warning: string | null;
  readonly onChange: (plan: Plan) => void;
  readonly onRun: () => void;
}

/** Form for an experiment: where to write, where to read, and how. */
export function PlanForm({ plan, nodes, running, disabled, via, warning, onChange, onRun }: PlanFormProps): ReactElement {
  // Before hydration, the browser would submit the form itself. It would load the page again and run nothing.
  const hydrated = useHydrated();
  const options = nodes.map(({ id, role }) => (
    <option key={id} value={id}>
      {id} ({role})
    </option>
  ));
  return (
    <form
      className="flex flex-col gap-4"
      onSubmit={(event) => {
        event.preventDefault();
        if (!running && !disabled) onRun();
      }}
    >
      <div className="grid gap-4 sm:grid-cols-2">
        <SelectField label="Write on" value={plan.writeNode} onChange={({ target }) => onChange({ ...plan, writeNode: target.value })}>
          {options}
        </SelectField>
        <SelectField label="Then read on" value={plan.readNode} onChange={({ target }) => onChange({ ...plan, readNode: target.value })}>
          {options}
        </SelectField>
      </div>
      <fieldset>
        <legend className="mb-1.5 text-sm font-medium">Read mode</legend>
        <div className="grid gap-2 md:grid-cols-3">
          {LAB_MODES.map((mode) => (
            <ModeChoice key={mode} mode={mode} chosen={plan.mode === mode} onChoose={() => onChange({ ...plan, mode })} />
          ))}
        </div>
      </fieldset>
      {plan.mode === 'eventual' ? null : (
        <SelectField
          label={`If the node has not caught up after ${formatNumber(plan.waitMs / 1000)} s`}
          hint={
            plan.readNode === via
              ? undefined
              : `A request is forwarded only once. To let the leader answer, open this page on ${plan.readNode}.`
          }
          layout="max-w-md"
          value={plan.onTimeout}
          onChange={({ target }) => onChange({ ...plan, onTimeout: target.value === 'forward' ? 'forward' : 'fail' })}
        >
          <option value="fail">return an error</option>
          <option value="forward" disabled={plan.readNode !== via}>
            let the leader answer
          </option>
        </SelectField>
      )}
      <div className="flex flex-wrap items-center gap-3">
        <Button type="submit" variant="primary" size="lg" disabled={!hydrated} aria-disabled={running || disabled}>
          <Play aria-hidden />
          {running ? 'Running' : 'Write, then read'}
        </Button>
        {disabled ? null : <Kbd>Ctrl ⏎</Kbd>}
        {warning === null ? null : <p className="text-sm text-warn">{warning}</p>}
      </div>
    </form>
  );
}

function ModeChoice({
  mode,
  chosen,
  onChoose,
}: {
  readonly mode: LabMode;
  readonly chosen: boolean;
  readonly onChoose: () => void;
}): ReactElement {
  return (
    <label
      className={cx(
        'grid cursor-pointer grid-cols-[auto_1fr] content-start gap-x-2.5 rounded-md border px-3 py-2.5 has-focus-visible:outline-2 has-focus-visible:outline-accent',
        chosen ? 'border-accent bg-accent-wash' : 'border-line hover:border-line-strong',
      )}
    >
      <input
        type="radio"
        name="mode"
        value={mode}
        checked={chosen}
        onChange={onChoose}
        className="mt-[3px] self-start accent-accent outline-none"
      />
      <span className={cx('text-sm font-medium', chosen && 'text-accent')}>{MODE_LABELS[mode]}</span>
      <span className={cx('col-start-2 text-xs', chosen ? 'text-ink' : 'text-ink-soft')}>{MODE_HINTS[mode]}</span>
    </label>
  );
}

/** Explains why the user may not run the experiment; null if they may. */
export function denialReason(role: string, scope: readonly string[] | null, namespace: string): string | null {
  if (role === 'viewer') return 'Experiments write an entry, which viewers may not do. Sign in with an editor or admin key to run one.';
  const covered = scope === null || covers(scope, namespace);
  return covered
    ? null
    : `Experiments write to ${namespace}, but your key is limited to ${scope.join(', ')}. Sign in with a key that covers ${namespace} to run one.`;
}
