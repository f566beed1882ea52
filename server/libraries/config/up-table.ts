/** Settings of `confman up`. */
import { adminKeySetting, clusterSecretSetting, nodeTable } from './node-table.ts';
import { nonEmpty, optional, booleanSwitch, value, wholeNumber } from './setting.ts';

export const upTable = {
  nodes: optional({
    placeholder: 'N',
    parse: wholeNumber(1, 9),
    doc: 'How many nodes; an existing cluster keeps its number (3 at first).',
  }),
  data: value({ placeholder: 'DIR', parse: nonEmpty, fallback: '.confman', doc: 'Where the cluster keeps its data.' }),
  port: optional({
    placeholder: 'N',
    parse: wholeNumber(1, 64_000),
    doc: 'Port of the first node; the others follow in steps of 100 (6100 at first).',
  }),
  demo: booleanSwitch({ fallback: false, doc: 'Fill an empty cluster with a sample shop.' }),
  json: booleanSwitch({ fallback: false, doc: 'Print one line of JSON when every node is ready.' }),
  lab: booleanSwitch({ fallback: false, doc: 'Offer fault injection to administrators.' }),
  web: booleanSwitch({ fallback: true, doc: 'Serve the console.' }),
  verbose: booleanSwitch({ fallback: false, doc: 'Print what the nodes log.' }),
  'encryption-key-file': optional({
    placeholder: 'FILE',
    parse: nonEmpty,
    doc: 'Encrypt values at rest with the keys in this file, which is created if needed. The cluster remembers the path.',
  }),
  log: nodeTable.log,
  'log-password': nodeTable['log-password'],
  'admin-key': adminKeySetting,
  'cluster-secret': clusterSecretSetting,
} as const;
