/** Names of the types of values. */
export const TYPE_LABELS = { text: 'Text', json: 'JSON', yaml: 'YAML', number: 'Number', boolean: 'Boolean' } as const;
