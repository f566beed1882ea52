export function audienceText(instances: number, others: number): string {
  return `${countOf(instances, 'instance')} can take part in a rollout. ${countOf(others, 'other reader')} would get the change at its end.`;
}

export function countOf(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}
