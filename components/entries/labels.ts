/** Names of the types of values. */
export const TYPE_LABELS = { text: 'Text', json: 'JSON', yaml: 'YAML', number: 'Number', boolean: 'Boolean' } as const;

export const NOTHING_READABLE = 'There is nothing here that you can read. An administrator can create a service or give you access.';
