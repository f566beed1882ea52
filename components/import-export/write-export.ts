import { type TransferFormat, writeDocument } from '../../lib/values/documents.ts';

export const writeExport = writeDocument;

/** Returns the file name of an export, such as `shop-prod.yaml`. */
export function exportName(namespace: string, format: TransferFormat): string {
  return `${namespace.replaceAll('/', '-')}.${format}`;
}
