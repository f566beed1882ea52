import { count, number } from './words.ts';

/** Namespaces and their entries. */
export const configText = {
  /** Names of the types of values. */
  types: { text: 'Text', json: 'JSON', yaml: 'YAML', number: 'Number', boolean: 'Boolean' },

  tree: {
    label: 'Namespaces',
    filter: 'Filter namespaces',
    create: 'New namespace',
    expand: (name: string) => `Open ${name}`,
    collapse: (name: string) => `Close ${name}`,
    empty: 'No namespaces yet',
    emptyHint: 'A namespace holds the entries of one service or team, such as teams/payments/prod.',
    noMatch: (filter: string) => `No namespace matches “${filter}”.`,
    show: 'Namespaces',
    more: 'Loading more namespaces',
  },

  environment: {
    protected: 'Protected: deletions have to be confirmed by name',
  },

  namespaceTabs: { label: 'Namespace', entries: 'Entries', history: 'History', deleted: 'Deleted keys' },

  home: {
    title: 'Configuration',
    lead: 'Latest changes',
    changedTogether: (n: number) => `${count(n, 'entry', 'entries')} changed`,
    firstTitle: 'Create your first namespace',
    firstLead: 'A namespace is a path, such as teams/payments/prod, and holds entries.',
    orCli: 'Or from a terminal:',
  },

  table: {
    label: (namespace: string) => `Entries of ${namespace}`,
    filter: 'Filter keys',
    filterHint: 'Press / to filter',
    create: 'New entry',
    compare: 'Compare',
    columns: { key: 'Key', value: 'Value', type: 'Type', revision: 'Revision', updatedAt: 'Changed', updatedBy: 'By' },
    chooseColumns: 'Columns',
    switch: (key: string) => `Value of ${key}`,
    editNumber: (key: string, value: string) => `Change ${key}, now ${value}`,
    newValue: (key: string) => `New value of ${key}`,
    numberKeys: 'Press Enter to review the change, or Escape to cancel',
    reveal: (key: string) => `Show the value of ${key}`,
    hide: (key: string) => `Hide the value of ${key}`,
    emptyValue: 'empty',
    blankValue: 'only white space',
    empty: 'No entries yet',
    emptyHint: 'An entry is a key with a value: text, JSON, YAML, a number or a boolean.',
    missing: 'Namespace not found',
    missingHint: (namespace: string) =>
      `${namespace} does not exist. It may have been deleted. Creating an entry in it creates the namespace, too.`,
    noMatch: (filter: string) => `No key matches “${filter}”.`,
    clearFilter: 'Clear the filter',
    shown: (shown: number, total: number) =>
      shown === total ? count(total, 'entry', 'entries') : `${number(shown)} of ${count(total, 'entry', 'entries')}`,
    loaded: (loaded: number) => `${number(loaded)} loaded so far`,
    sortAscending: 'sorted, ascending',
    sortDescending: 'sorted, descending',
    owner: (owner: string) => `Owner: ${owner}`,
  },

  select: {
    row: (key: string) => `Select ${key}`,
    all: 'Select all shown',
    chosen: (n: number) => `${number(n)} selected`,
    none: 'Clear selection',
    delete: 'Delete',
    export: 'Export',
    copy: 'Duplicate',
    rename: 'Rename',
    more: 'Import, export and more',
    import: 'Import',
    edit: 'Edit description and owner',
    policy: 'Settings',
    duplicateNamespace: 'Duplicate namespace',
    renameNamespace: 'Rename namespace',
    deleteNamespace: 'Delete namespace',
    searchValues: 'Search values in all namespaces',
  },
} as const;
