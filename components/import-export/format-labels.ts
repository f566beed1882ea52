export const IMPORT_FORMAT_LABELS = {
  json: 'JSON',
  yaml: 'YAML',
  env: '.env',
  properties: 'Java properties',
  toml: 'TOML',
  ini: 'INI',
} as const;
