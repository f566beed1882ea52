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

  namespaceTabs: {
    label: 'Namespace',
    entries: 'Entries',
    text: 'Edit as text',
    history: 'History',
    clients: 'Clients',
    deleted: 'Deleted keys',
  },

  home: {
    title: 'Configuration',
    lead: 'Latest changes',
    changedTogether: (n: number) => `${count(n, 'entry', 'entries')} changed`,
    firstTitle: 'Create your first service',
    firstLead: 'A service has environments such as dev, staging and prod. Start from a .env, YAML or JSON file, or from scratch.',
    nothingTitle: 'No namespaces yet',
    nothingLead: 'There is nothing here that you can read. An administrator can create a service or give you access.',
    newService: 'New service',

    moreServices: (n: number) => `and ${number(n)} more in the namespace tree`,
    orCli: 'Or from a terminal:',
  },

  pending: {
    label: 'Unsaved changes',
    count: (n: number) => count(n, 'unsaved change', 'unsaved changes'),
    review: 'Review',
    discard: 'Discard',
    discarded: 'Changes discarded',
    undo: 'Undo',
  },

  table: {
    connect: 'Connect',
    allEnvironments: 'All environments',
    actions: 'Actions',
    actionsFor: (key: string) => `Actions for ${key}`,
    missingValue: 'Missing',
    missingRequired: 'Missing, required',
    add: (key: string) => `Missing: add ${key}`,
    invalid: (type: string) => `Invalid ${type}`,
    label: (namespace: string) => `Entries of ${namespace}`,
    filter: 'Filter keys',
    filterHint: 'Press / to filter',
    create: 'New entry',
    compare: 'Compare',
    columns: { key: 'Key', value: 'Value', type: 'Type', revision: 'Revision', updatedAt: 'Changed', updatedBy: 'By' },
    chooseColumns: 'Columns',
    switch: (key: string) => `Value of ${key}`,
    edit: (key: string, value: string) => `Change ${key}, now ${value}`,
    newValue: (key: string) => `New value of ${key}`,
    editKeys: 'Enter keeps the change for review, Escape cancels it',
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
