/** Lists every command with its section of the help, its use of the global options, and examples. A test fails if one is missing. */
import type { CommandKind } from './global-options.ts';

/** The examples are the arguments that follow the command's name. Tests run the first one. */
type Row = readonly [kind: CommandKind, example: string, ...more: string[]];

const CATALOGUE: Readonly<Record<string, Readonly<Record<string, Row>>>> = {
  Entries: {
    get: ['read', 'shop/prod db/pool', 'shop/prod db/pool --min-version 4:464'],
    put: [
      'write',
      "shop/prod db/pool 30 --type number -m 'More load'",
      'shop/prod limits.json --file limits.json --type json',
      "shop/prod db/pool --description 'Connections per instance'",
      'shop/prod db/pool 40 --propose',
      'shop/prod db/pool 40 --rollout',
    ],
    edit: ['read', 'shop/prod db/pool'],
    rm: ['write', 'shop/prod db/pool', 'shop/prod --recursive --confirm shop/prod'],
    ls: ['read', 'shop/prod --values'],
    search: ['read', 'db.internal --in value'],
    watch: ['watch', 'shop --subtree --values'],
  },
  'History and rollback': {
    history: ['read', 'shop/prod db/pool'],
    diff: ['text', 'shop/prod db/pool 1 2'],
    restore: ['write', "shop/prod db/pool 1 -m 'Roll back'"],
    deleted: ['read', 'shop/prod'],
    audit: ['read', 'shop --subtree --action config.updated'],
  },
  'Environments and policies': {
    'diff-env': ['read', 'shop/staging shop/prod'],
    promote: ['read', 'shop/staging shop/prod db/pool --yes', 'shop/staging shop/prod --dry-run'],
    'policy list': ['read', ''],
    'policy get': ['read', 'shop/prod'],
    'policy set': [
      'write',
      'shop/prod protected=true label=production secret=db/url,pin',
      'shop schemas=@schemas.json --dry-run',
      'shop/prod --file policy.yaml',
    ],
    'policy rm': ['write', 'shop/prod --yes'],
    check: ['read', 'shop/prod'],
  },
  'Change requests': {
    'requests list': ['read', '--waiting', 'shop/prod --state all'],
    'requests show': ['read', 'shop/prod 1'],
    'requests edit': ['write', 'shop/prod 1 db/pool 35', 'shop/prod 1 legacy --drop', "shop/prod 1 --title 'Larger pool'"],
    'requests update': ['write', 'shop/prod 1'],
    'requests approve': ['write', 'shop/prod 1', "shop/prod 1 --iteration 2 -m 'Better now'"],
    'requests request-changes': ['write', "shop/prod 1 -m 'Too large'"],
    'requests withdraw': ['write', 'shop/prod 1'],
    'requests comment': ['write', "shop/prod 1 'Why 40?'"],
    'requests dismiss': ['write', "shop/prod 1 ann 'On leave'"],
    'requests publish': ['write', 'shop/prod 1', 'shop/prod 1 --when-approved'],
    'requests close': ['write', 'shop/prod 1'],
    'requests reopen': ['write', 'shop/prod 1'],
    'requests revert': ['write', 'shop/prod 1'],
    'requests acknowledge': ['write', 'shop/prod 1'],
  },
  Rollouts: {
    'rollout start': ['write', 'shop/prod 1', 'shop/prod 1 --stages 10,100 --bake 5m'],
    'rollout status': ['read', 'shop/prod', 'shop/prod --watch'],
    'rollout pause': ['write', 'shop/prod 1', 'shop/prod'],
    'rollout resume': ['write', 'shop/prod 1', 'shop/prod'],
    'rollout advance': ['write', 'shop/prod 1', 'shop/prod'],
    'rollout rollback': ['write', 'shop/prod 1', 'shop/prod'],
  },
  'Files and git': {
    import: ['read', 'config --dry-run', '--from env .env -n shop/dev --infer-types'],
    export: ['read', 'out --prefix shop', '-n shop/prod --format env'],
    plan: ['read', 'config --documents --prefix shop --prune --out plan.json'],
    apply: ['read', 'config --documents --prefix shop --yes', 'plan.json'],
  },
  Applications: {
    run: ['text', '-n shop/prod -- node server.js'],
    render: ['text', '-n shop/prod --once app.liquid:app.conf', "-n shop/prod 'nginx.liquid:nginx.conf:nginx -s reload'"],
  },
  'Access control': {
    'keys list': ['read', ''],
    'keys create': ['write', 'deploy --role editor --scope shop', 'nightly --backup-only'],
    'keys revoke': ['write', 'key_4f2a9c'],
    'keys recover': ['membership', 'rescue --cluster-secret-file cluster-secret'],
    'access list': ['read', ''],
    'access put': [
      'write',
      "platform --issuer https://id.example.com --when 'groups = platform' --role admin",
      'platform --reveal --dry-run',
    ],
    'access rm': ['write', 'platform'],
    'access people': ['read', ''],
    'access end-sessions': ['write', 'person_4f2a9c'],
    'access remove-user': ['write', 'person_4f2a9c'],
    'users list': ['read', ''],
    'users add': ['write', 'ana --role editor --namespace shop', "bo --name 'Bo Lund' --group leads"],
    'users reset': ['write', 'ana'],
    'users set': ['write', 'ana --group leads,on-call'],
    'users rm': ['write', 'ana', 'ana --revoke keys,invitations'],
    'users leftovers': ['write', 'ana', 'ana --revoke all'],
    'users password': ['write', ''],
    login: ['write', 'ana', "'https://config.example.com/sign-in/invitation#user=ana&token=…'"],
    logout: ['token', ''],
  },
  'Encryption and purge': {
    'encryption keygen': ['local', 'encryption-keys'],
    'encryption activate': ['write', '3f9a1c0e5b7d2468 --yes --wait'],
    'encryption status': ['read', '', '--wait'],
    purge: ['write', 'shop/prod db/pool 1 --dry-run', "shop/prod db/password 3 4 -m 'Stored by mistake'"],
    redact: ['write', '--text-file leaked.txt --dry-run'],
  },
  Webhooks: {
    'webhooks list': ['read', ''],
    'webhooks put': [
      'write',
      "deploy --url https://ci.example.com/confman --namespaces '*/prod'",
      'team --format slack --url-file slack-url --events requests',
    ],
    'webhooks deliveries': ['read', 'deploy'],
    'webhooks test': ['write', 'deploy'],
    'webhooks pause': ['write', 'deploy'],
    'webhooks resume': ['write', 'deploy'],
    'webhooks rotate': ['write', 'deploy'],
    'webhooks rm': ['write', 'deploy'],
  },
  Cluster: {
    up: ['server', '--nodes 3', '--demo', '--encryption-key-file encryption-keys'],
    node: ['settings', '--config node.yaml'],
    status: ['read', ''],
    'transfer-leader': ['membership', 'n2'],
    'members list': ['read', ''],
    'members add': ['membership', 'n4 --peer n4.example.com:6101 --url https://n4.example.com'],
    'members rm': ['membership', 'n4'],
    'members replace': ['membership', 'n2'],
    'log create': ['server', '--log postgres://confman@db.example.com/confman'],
  },
  'Backup and disaster recovery': {
    backup: ['download', 'confman.backup', 'backups --keep 14'],
    'verify-backup': ['file', 'confman.backup'],
    'restore-backup': ['settings', 'confman.backup --data data'],
    recover: ['local', '--data data'],
  },
  Sharding: {
    'groups list': ['read', ''],
    'groups create': ['write', 'payments'],
    'groups rm': ['write', 'payments'],
    'routes list': ['read', ''],
    'routes set': ['write', 'teams/payments payments --dry-run'],
    'routes rm': ['write', 'teams/payments'],
    'move partitions': ['write', '0-15 payments'],
    'move abort': ['write', 'm7'],
    rebalance: ['write', '--dry-run'],
    where: ['read', '--path shop/prod/db/pool', 'shop/prod'],
  },
  'Local tools': {
    'token show': ['token', ''],
    'token set': ['token', '0a0b0c0d.00000001/4:464'],
    'token clear': ['token', ''],
    'config check': ['settings', '--client', '--config node.yaml'],
    completion: ['local', 'bash'],
  },
};

export interface CommandInfo {
  /** Name with that of the parent command, such as `keys create`. */
  readonly name: string;
  readonly section: string;
  readonly kind: CommandKind;
  /** Command lines without the name of the program. */
  readonly examples: readonly string[];
}

export const COMMANDS: readonly CommandInfo[] = Object.entries(CATALOGUE).flatMap(([section, rows]) =>
  Object.entries(rows).map(([name, [kind, ...examples]]) => ({
    name,
    section,
    kind,
    examples: examples.map((text) => `${name} ${text}`.trim()),
  })),
);
