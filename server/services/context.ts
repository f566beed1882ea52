/** Everything that services work with. */
import type { Routing } from './routing/routing.ts';
import type { Principal } from '../auth/principal.ts';
import type { ServiceSettings, Sources } from './settings.ts';
import type { TypeGuess } from './values/type-guess.ts';
import type { ValueValidator } from './values/validator.ts';
import type { RuleTable } from '../auth/rule-table.ts';
import type { WriteStages } from './write/stages.ts';
import type { Dispatcher } from './streams/dispatcher.ts';
import type { LateCredentials } from './late-credentials.ts';
import type { LevelGate } from './level-gate.ts';
import type { RevealAudit } from './reveal-permission.ts';

export interface Services extends Routing, WriteStages {
  readonly settings: ServiceSettings;
  readonly sources: Sources;
  readonly accessRules: RuleTable;
  /** Returns the principal with its rights as they are now, or null if it has lost access. */
  readonly refresh: (principal: Principal) => Principal | null;
  readonly lateCredentials: LateCredentials;
  readonly levelGate: LevelGate;
  readonly readAudit: RevealAudit;
  readonly dispatcher: Dispatcher;
  readonly values: ValueValidator;
  /** Guesses types for values that are written without one. */
  readonly types: TypeGuess;
  /** Whether instances may still run the candidate of a rollout that was rolled back at `timeMs`. */
  readonly isReturning: (rollback: { readonly namespace: string; readonly id: string; readonly timeMs: number }) => Promise<boolean>;
  /** Version of the program. */
  readonly version: string;
}
