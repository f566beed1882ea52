import { Option } from 'commander';
import { COMMAND } from '../../../libraries/config/command-name.ts';
import { allowStaleOption, optionSet, repeatedOption } from '../../shared-options.ts';
import { DOCUMENT_FORMATS, shapeOptions } from '../import-export/commands.ts';
import type { Declaration } from '../../declaration.ts';

const sharedOptions = optionSet('Application options', [
  ['--skip-restricted', 'leave out entries with restricted values, which need the reveal permission'],
  ['--splay <duration>', 'add a random time up to this, so that a fleet does not act at once (0)'],
  ['--state <file>', 'save the last known good values here, for a start without a cluster'],
  ['--no-state', 'neither save nor use last known good values'],
  ['--state-max-age <duration>', 'do not start from last known good values older than this'],
  ['--wait <duration>', 'fail if there are no values to start with after this long'],
  ['--name <text>', 'how the console lists this reader; by default host and process'],
  repeatedOption('--template-env <name>', 'let templates read this variable as env.NAME; may be given several times'),
  ['--mode <octal>', 'mode of files that are new (0600)'],
  ['--in-place', 'write into files that cannot be replaced; readers may see half of one'],
  repeatedOption('--validate <[file:]command>', 'replace a file only if this succeeds; {} is the new file: "nginx -t -c {}"'),
  ['--command-timeout <duration>', 'how long a reload or validation command may take (30s)'],
  ['--health-http <url>', 'health check: a GET returns a status from 200 to 399; $NAME is replaced by a variable'],
  ['--health-tcp <host:port>', 'health check: a connection is accepted'],
  ['--health-command <command>', 'health check: this exits with 0'],
  ['--health-interval <duration>', 'time between health checks; three failures in a row mean that values have failed (5s)'],
  [
    '--startup-timeout <duration>',
    'time for the first pass of the health check after a start or reload (60s; for run in a rollout, its --accept-timeout)',
  ],
  ['--fallback', 'return to the last known good values when published ones fail'],
  ['--service <name>', 'rollouts and restart limits count per service; by default named after the program or the files'],
  ['--canary', 'volunteer for the first stage of rollouts'],
  ['--no-rollout', 'take no part in rollouts: get new values only when they are published'],
  ['--own', 'use only the own entries of the namespaces, without inherited values'],
  ['--hand-on-key', 'pass CONFMAN_KEY on to programs and commands'],
]);

const documentOptions = optionSet('Document options', [
  new Option('--format <format>', "with --document: the format, if the file's name does not tell it").choices(DOCUMENT_FORMATS),
  ['--unflatten', 'with --document: nest the keys, the inverse of import --flatten'],
  ...shapeOptions,
]);

/** The options of `run` and `render`. */
const commonOptions = [
  repeatedOption('-n, --namespace <namespace>', 'read this namespace; of several, the last one wins'),
  ['--once', 'read current values or fail, save none, and do not follow changes'],
  allowStaleOption,
  ['--settle <duration>', 'act when nothing has changed for this long (250ms)'],
  ['--reload-url <url>', 'POST to this when files have changed'],
  ...sharedOptions,
  ...documentOptions,
] as const;

export const applicationCommands: readonly Declaration[] = [
  {
    usage: 'run <program...>',
    description: `run a program with entries as its environment: ${COMMAND} run -n shop/prod -- node server.js`,
    section: 'Applications',
    kind: 'text',
    options: [
      ...commonOptions,
      ['--env-prefix <text>', 'put this in front of the name of every variable'],
      repeatedOption('--only <pattern>', 'only keys like this, such as "db/*"'),
      repeatedOption('--map <name=key>', 'give the variable NAME the value of KEY'),
      ['--keep-case', 'never convert a name to upper case: db/pool becomes db_pool'],
      repeatedOption('--allow <pattern>', 'set such variables although they change how programs are loaded: "PYTHON*"'),
      ['--keep-env', 'variables that the environment already has win'],
      repeatedOption(
        '--template <template:file>',
        "render a Liquid template too, before each start; it reads entries as {{ config['db/host'] }}",
      ),
      repeatedOption(
        '--document <file>',
        'write all entries into this file too, before each start, as export --resolved --structured does',
      ),
      ['--signal <name>', 'when files change, send this to the program instead of restarting it'],
      ['--stop-signal <name>', "stop the program with this, and take it as a shutdown: an image's STOPSIGNAL (TERM)"],
      ['--grace <duration>', 'how long the program has after the stop signal (10s)'],
      ['--min-uptime <duration>', 'values count as working once the program has run this long with them (10s)'],
      ['--liveness <host:port>', 'serve a liveness endpoint that follows the health check, and passes during restarts'],
      ['--drain <duration>', 'serve /ready there too, and let it fail for this long before a restart'],
    ],
    examples: ['run -n shop/prod -- node server.js', 'run -n shop/prod --document config/local.yaml --unflatten -- node server.js'],
    load: async () => (await import('./run/run.ts')).runProgram,
  },
  {
    usage: 'render [template:file[:command]...]',
    description:
      'write files from Liquid templates or as documents, and run a command when one has changed; the file "-" is standard output',
    section: 'Applications',
    kind: 'text',
    options: [
      ...commonOptions,
      repeatedOption('--document <file[:command]>', 'write all entries into this file, as export --resolved --structured does'),
      ['--min-uptime <duration>', 'values count as working this long after the reload (2s with a health check, else 0)'],
      ['--check', 'print what would change, write nothing, and exit with 1 if anything would'],
      ['--reveal', 'with --check: show the lines that have secrets'],
      ['--exit-code', 'with --check: exit with 8 instead, which tells a difference from a failure'],
    ],
    examples: [
      'render -n shop/prod --once app.liquid:app.conf',
      "render -n shop/prod 'nginx.liquid:nginx.conf:nginx -s reload'",
      'render -n shop/prod --once --document app.yaml --unflatten',
    ],
    load: async () => (await import('./render/render.ts')).render,
  },
  {
    usage: 'agent [template:file[:command]...]',
    description: "serve namespaces from memory to an application in any language, by the REST API and Consul's protocol",
    section: 'Applications',
    kind: 'text',
    options: [
      repeatedOption('-n, --namespace <namespace>', 'serve this namespace'),
      ['--listen <address>', 'HOST:PORT, or unix:PATH for a socket with the mode of --mode (127.0.0.1:8500)'],
      ['--listen-token-file <file>', 'readers must send this bearer token; required unless the address is local'],
      ['--monitor <host:port>', 'also serve health and metrics here, without a token'],
      repeatedOption('--only <pattern>', 'serve only keys like this, such as "db/*"'),
      ['--fetch-timeout <duration>', 'time that the application has to fetch new values (60s; in a rollout, its --accept-timeout)'],
      ['--min-uptime <duration>', 'values count as working this long after they were fetched (2s with a health check, else 0)'],
      ['--settle <duration>', 'switch when nothing has changed for this long (0; 250ms with templates)'],
      ['--reload-url <url>', 'POST to this when values have changed'],
      ...sharedOptions,
    ],
    examples: ['agent -n shop/prod --service web --health-http http://127.0.0.1:8080/health'],
    load: async () => (await import('./agent/agent.ts')).agent,
  },
];
