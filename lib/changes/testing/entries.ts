import type { Entry } from '../../contract/model.ts';

export function storedEntry(key: string, value: string, more: Partial<Entry> = {}): Entry {
  const history = { createdAt: '', updatedAt: '', updatedBy: '', message: '' };
  return { namespace: 'n', key, value, type: 'text', revision: 1, version: '2:1', ...history, ...more };
}
