/** Reads the body of a response, and reports its progress. */
import type { FetchAnswer } from './fetch.ts';

const decoder = new TextDecoder();

/** @param onProgress called at once, and for each part that arrives */
export async function readBody(response: FetchAnswer, onProgress: () => void): Promise<string> {
  onProgress();
  const reader = response.body?.getReader();
  if (reader === undefined) return response.text();
  const parts: Uint8Array[] = [];
  for (let { done, value } = await reader.read(); !done; { done, value } = await reader.read()) {
    if (value !== undefined) parts.push(value);
    onProgress();
  }
  return decoder.decode(parts.length === 1 ? parts[0] : joined(parts));
}

function joined(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let offset = 0;
  for (const part of parts) {
    whole.set(part, offset);
    offset += part.length;
  }
  return whole;
}
