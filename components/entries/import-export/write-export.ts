import type { TransferFormat } from '../../../lib/values/documents.ts';
import { writeDocument } from '../../../lib/values/documents.ts';

export const writeExport = writeDocument;

/** Returns the file name of an export, such as `shop-prod.yaml`. */
export function exportName(namespace: string, format: TransferFormat): string {
  return `${namespace.replaceAll('/', '-')}.${format}`;
}
