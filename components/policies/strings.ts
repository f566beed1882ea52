export function planText(stages: readonly number[], bake: string): string {
  return `Stages: ${stages.join('%, ')}%. Bake time per stage: ${bake}.`;
}
