/** What a node finds when it checks a policy. Programs decide by the code and the fields, and only show the text. */
import { type FindingCode, WEAKENINGS } from './finding-codes.ts';
import type { PolicyFinding } from './schemas/policies.ts';

type FindingFields = Omit<PolicyFinding, 'code' | 'weakens' | 'text'>;

export function finding(code: FindingCode, text: string, fields: FindingFields = {}): PolicyFinding {
  return { code, weakens: WEAKENINGS.some((one) => one === code), text, ...fields };
}

export function findingsOf(code: FindingCode, texts: readonly string[]): readonly PolicyFinding[] {
  return texts.map((text) => finding(code, text));
}

export function findingLine({ text, advice }: Pick<PolicyFinding, 'text' | 'advice'>): string {
  return advice === undefined ? text : `${text}; ${advice}`;
}
