export const IMPORT_FORMAT_LABELS = {
  json: 'JSON',
  yaml: 'YAML',
  env: '.env',
  properties: 'Java properties',
  toml: 'TOML',
  ini: 'INI',
} as const;

/** Parser for imported documents. The command line uses the same code. */
export { formatOfName, formatOfText, IMPORT_FORMATS, documentFault, parseDocument, TRANSFER_FORMATS } from '../../lib/values/documents.ts';
export type { ImportFormat, TransferFormat } from '../../lib/values/documents.ts';
