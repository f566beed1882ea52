/** Parser for imported documents. The command line uses the same code. */
export { formatOfName, formatOfText, IMPORT_FORMATS, documentFault, parseDocument, TRANSFER_FORMATS } from '../../lib/values/documents.ts';
export type { ImportFormat, TransferFormat } from '../../lib/values/documents.ts';
