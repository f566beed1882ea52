/** A service is a path, and its environments are the namespaces directly below it. */

/** Conventional names of environments, in the order in which changes pass through them. null stands for all other names. */
const STAGES: readonly (RegExp | null)[] = [
  /^(?:local|dev|develop|development|sandbox)(?![a-z])/i,
  /^(?:test|testing|qa|uat|integration)(?![a-z])/i,
  null,
  /^(?:stage|staging|stg|pre|preview|preprod|canary)(?![a-z])/i,
  /^(?:prod|production|prd|live|main)(?![a-z])/i,
];

const byName = new Intl.Collator('en', { numeric: true }).compare;

export function leafOf(namespace: string): string {
  return namespace.slice(namespace.lastIndexOf('/') + 1);
}

/** Returns the parent path; empty at the top level. */
export function serviceOf(namespace: string): string {
  return namespace.slice(0, Math.max(0, namespace.lastIndexOf('/')));
}

function stageOf(namespace: string): number {
  const stage = STAGES.findIndex((name) => name?.test(leafOf(namespace)));
  return stage === -1 ? STAGES.indexOf(null) : stage;
}

export function isProduction(namespace: string): boolean {
  return stageOf(namespace) === STAGES.length - 1;
}

/** Orders namespaces dev, staging, prod, and otherwise by name. */
export function byStage(a: string, b: string): number {
  return stageOf(a) - stageOf(b) || byName(a, b);
}

export function environmentsOf(service: string, names: readonly string[]): readonly string[] {
  return names.filter((name) => serviceOf(name) === service).toSorted(byStage);
}

/** Returns the default promotion: to the next environment or, for the last one and for production, from the previous one. */
export function defaultPromotion(namespace: string, names: readonly string[]): { readonly from: string; readonly to: string } | null {
  const others = environmentsOf(serviceOf(namespace), names).filter((name) => name !== namespace);
  const next = isProduction(namespace) ? undefined : others.find((name) => byStage(namespace, name) < 0);
  if (next !== undefined) return { from: namespace, to: next };
  const from = others.findLast((name) => !isProduction(name)) ?? others[0];
  return from === undefined ? null : { from, to: namespace };
}
