/** Reads the JSON or YAML output of other systems' command lines and APIs. */
import { jsonValue } from '../json-entries.ts';
import { plainViolation } from '../plain-violation.ts';
import { type DecodedText, decodeText } from '../decode-text.ts';
import { isViolation } from '../violation.ts';
import { jsonMembers } from '../format-json.ts';
import { yamlTexts } from '../yaml-entries.ts';
import { type FoundSettings, type FoundSetting, type Remark, SourceError } from './types.ts';

type Fields = Readonly<Record<string, unknown>>;

const LEASE_NOTE = 'etcd deletes it when its lease ends, but the entry stays: it may be a lock or a registration';
const SESSION_NOTE = 'a session of Consul holds it as a lock, which is not kept';
const EXPIRY_NOTE = 'Vault lets this secret expire, but the entries stay';

function isRecord(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function textOrEmpty(value: unknown): string {
  return typeof value === 'string' ? value : '';
}

/** @throws SourceError when the text is not JSON */
export function parseJson(text: string): unknown {
  const violation = plainViolation('json', text);
  if (violation !== null) throw new SourceError(`it is not JSON: line ${violation.line}, column ${violation.column}: ${violation.detail}`);
  return JSON.parse(text);
}

/** Decodes a Base64 value of another system. Its programs expect these very bytes, which only UTF-8 keeps. */
function textOfBase64(base64: string): DecodedText {
  let binary: string;
  try {
    binary = atob(base64);
  } catch {
    return { text: null, fault: 'it is not base64' };
  }
  return decodeText(
    Uint8Array.from(binary, (letter) => letter.charCodeAt(0)),
    'utf-8',
  );
}

/** Whether the content is the output of `consul kv export`, or of `GET /v1/kv/?recurse`, whose field names are capitalised. */
export function isConsul(content: unknown): content is readonly Fields[] {
  return (
    Array.isArray(content) &&
    content.length > 0 &&
    content.every((item) => isRecord(item) && typeof (item['key'] ?? item['Key']) === 'string' && ('value' in item || 'Value' in item))
  );
}

export function readConsul(content: unknown): FoundSettings {
  if (Array.isArray(content) && content.length === 0) return { settings: [], skipped: [], refused: [] };
  if (!isConsul(content)) throw new SourceError('it is not what "consul kv export" writes: a list of key, flags and value');
  return decodedItems(
    content.map((item) => {
      const flags = Number(item['flags'] ?? item['Flags'] ?? 0);
      return {
        key: textOrEmpty(item['key'] ?? item['Key']),
        value: textOrEmpty(item['value'] ?? item['Value']),
        notes: [
          ...(flags === 0 ? [] : [`its flags, ${flags}, are not kept`]),
          ...(textOrEmpty(item['Session']) === '' ? [] : [SESSION_NOTE]),
        ],
      };
    }),
  );
}

/** Whether the content is the output of `etcdctl get "" --prefix -w json`. */
export function isEtcd(content: unknown): content is Fields {
  return (
    isRecord(content) &&
    isRecord(content['header']) &&
    (Array.isArray(content['kvs']) || content['count'] === undefined) &&
    !('data' in content)
  );
}

export function readEtcd(content: unknown): FoundSettings {
  if (!isEtcd(content)) throw new SourceError('it is not what "etcdctl get "" --prefix -w json" writes: a header and kvs');
  const items = Array.isArray(content['kvs']) ? (content['kvs'] as readonly Fields[]) : [];
  const count = Number(content['count'] ?? items.length);
  if (content['more'] === true || count > items.length)
    throw new SourceError(`it has ${items.length} of ${Math.max(count, items.length + 1)} keys or more: get them all, without --limit`);
  const names = items.map(({ key }) => textOfBase64(String(key)));
  const invalidIndex = names.findIndex(({ fault }) => fault !== null);
  if (invalidIndex !== -1) throw new SourceError(`the key of item ${invalidIndex + 1} cannot be read: ${names[invalidIndex]?.fault ?? ''}`);
  return decodedItems(
    items.map(({ value, lease }, at) => ({
      key: (names[at]?.text ?? '').replace(/^\//, ''),
      value: textOrEmpty(value),
      notes: Number(lease ?? 0) === 0 ? [] : [LEASE_NOTE],
    })),
  );
}

function decodedItems(
  items: readonly { readonly key: string; readonly value: string; readonly notes: readonly string[] }[],
): FoundSettings {
  const found = { settings: [] as FoundSetting[], skipped: [] as Remark[], refused: [] as Remark[] };
  for (const { key, value, notes } of items) {
    const { text, fault } = textOfBase64(value);
    if (key.endsWith('/') && value === '') found.skipped.push({ at: key, text: 'a folder: it exists through what is in it' });
    else if (text === null || fault !== null) found.refused.push({ at: key, text: fault ?? '' });
    else found.settings.push({ at: key, path: key, value: text, type: null });
    for (const note of notes) found.skipped.push({ at: key, text: note });
  }
  return found;
}

/** Whether the content is the output of `vault kv get -format=json`: the settings of one secret. */
export function isVault(content: unknown): boolean {
  return isRecord(content) && 'request_id' in content && 'data' in content;
}

/** @param secret path of the secret, which the output does not contain; empty to use the names of the fields alone */
export function readVault(text: string, secret: string): FoundSettings {
  const content = parseJson(text);
  if (!isVault(content)) throw new SourceError('it is not what "vault kv get -format=json" writes: request_id and data');
  let data = memberOf(text, 'data');
  const [inner, metadata] = [memberOf(data, 'data'), memberOf(data, 'metadata')];
  // Version 2 of the engine wraps the secret together with its metadata.
  if (inner !== null && metadata?.startsWith('{') === true) data = inner;
  if (data === null || data === 'null') throw new SourceError('this version of the secret is deleted: it holds nothing');
  const settings = (jsonMembers(data) ?? []).map(({ name, value: source }): FoundSetting => {
    const path = secret === '' ? name : `${secret}/${name}`;
    const { value, type } = jsonValue(source);
    return { at: path, path, value, type: type === 'text' ? null : type, isSecret: true, secretIn: 'Vault' };
  });
  const expires = [memberOf(text, 'lease_id'), memberOf(metadata, 'deletion_time')].some((source) => /^"[^"]/.test(source ?? ''));
  return { settings, skipped: expires ? [{ at: secret === '' ? 'Vault' : secret, text: EXPIRY_NOTE }] : [], refused: [] };
}

function memberOf(text: string | null, memberName: string): string | null {
  return text === null ? null : (jsonMembers(text)?.find(({ name }) => name === memberName)?.value ?? null);
}

/** Whether the content is the output of `kubectl get configmap NAME -o yaml`, for a Secret or a list of them too. */
export function isKubernetes(content: unknown): boolean {
  return isRecord(content) && typeof content['apiVersion'] === 'string' && /^(?:ConfigMap|Secret)?(?:List)?$/.test(String(content['kind']));
}

/**
 * Reads the ConfigMaps and Secrets among the objects of a text, which may have several documents. Values are taken as they are written.
 *
 * @throws SourceError if the text has none, or is not YAML
 */
export function readKubernetes(text: string): FoundSettings {
  const documents = yamlTexts(text);
  if (isViolation(documents)) throw new SourceError(`line ${documents.line}, column ${documents.column}: ${documents.detail}`);
  const objects = documents.flatMap(objectsOf);
  const items = objects.filter(({ kind }) => kind === 'ConfigMap' || kind === 'Secret');
  if (items.length === 0 && !documents.some(isKubernetes)) throw new SourceError('it is not a ConfigMap, a Secret or a list of them');
  const found = { settings: [] as FoundSetting[], skipped: [] as Remark[], refused: [] as Remark[] };
  for (const object of objects)
    if (!items.includes(object))
      found.skipped.push({ at: nameOf(object), text: `a ${textOrEmpty(object['kind'])}: only ConfigMaps and Secrets are read` });
  for (const item of items) {
    const secrecy = item['kind'] === 'Secret' ? ({ isSecret: true, secretIn: 'Kubernetes' } as const) : {};
    const add = (part: string, isBase64: boolean): void => {
      const fields = item[part];
      for (const [key, value] of Object.entries(isRecord(fields) ? fields : {})) {
        // Kubernetes lets `stringData` replace `data`.
        if (part === 'data' && isRecord(item['stringData']) && key in item['stringData']) continue;
        const path = items.length > 1 ? `${nameOf(item)}/${key}` : key;
        const { text: plain, fault } = typeof value !== 'string' ? NO_TEXT : isBase64 ? textOfBase64(value) : { text: value, fault: null };
        if (plain === null || fault !== null) found.refused.push({ at: path, text: fault ?? '' });
        else found.settings.push({ at: path, path, value: plain, type: null, ...secrecy });
      }
    };
    add('data', item['kind'] === 'Secret');
    add('stringData', false);
    add('binaryData', true);
  }
  return found;
}

const NO_TEXT = { text: null, fault: 'it is a map or a list, and Kubernetes has only text here' };

/** Returns the objects of a document: itself, or the items of a list, which may leave out their kind. */
function objectsOf(content: unknown): readonly Fields[] {
  if (!isRecord(content) || typeof content['kind'] !== 'string') return [];
  const kind = /^(.*)List$/.exec(content['kind'])?.[1];
  if (kind === undefined || !Array.isArray(content['items'])) return [content];
  return content['items'].filter(isRecord).map((item) => (kind === '' ? item : { ...item, kind }));
}

function nameOf(object: Fields): string {
  return isRecord(object['metadata']) ? textOrEmpty(object['metadata']['name']) : '';
}

/** Reads the settings from output whose structure identifies the system; null for any other content. */
export function readApiOutput(content: unknown, text: string): { readonly system: string; readonly found: FoundSettings } | null {
  if (isConsul(content)) return { system: 'Consul', found: readConsul(content) };
  if (isRecord(content) && Array.isArray(content['kvs']) && isEtcd(content)) return { system: 'etcd', found: readEtcd(content) };
  if (isVault(content)) return { system: 'Vault', found: readVault(text, '') };
  return isKubernetes(content) ? { system: 'Kubernetes', found: readKubernetes(text) } : null;
}
