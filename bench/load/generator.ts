/** The load generator of a run: wrk, or a separate Node.js process. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Processes } from '../processes.ts';
import { type Load, type LoadResult, NAMESPACE_KEYS, NUMBER_DIGITS, PLACEHOLDER, requestText, requestsByTurns } from './plan.ts';

const execute = promisify(execFile);

export interface Generator {
  /** Name of the generator in the report. */
  readonly name: string;
  run(load: Load): Promise<LoadResult>;
}

/** @param needsGrpc whether etcd is a subject. wrk has no gRPC, and all subjects of a run get the same generator */
export async function findGenerator(processes: Processes, needsGrpc: boolean): Promise<Generator> {
  const version = needsGrpc ? null : await wrkVersion();
  return version === null ? nodeGenerator(processes) : wrkGenerator(version, processes.tempDir());
}

/** Returns the version of wrk. wrk prints it with its usage, and exits with 1. */
async function wrkVersion(): Promise<string | null> {
  const output: unknown = await execute('wrk', ['--version']).catch((error: unknown) => error);
  const text = typeof output === 'object' && output !== null && 'stdout' in output ? String(output.stdout) : '';
  return /^wrk (\S+)/m.exec(text)?.[1] ?? null;
}

function wrkGenerator(version: string, dir: string): Generator {
  let scripts = 0;
  return {
    name: `wrk ${version}`,
    run: async (load) => {
      const script = join(dir, `${scripts}.lua`);
      scripts += 1;
      writeFileSync(script, wrkScript(load, scripts));
      const { connections, seconds, port } = load;
      const { stdout } = await execute('wrk', [
        '-t1',
        `-c${connections}`,
        `-d${seconds}s`,
        '--timeout',
        '30s',
        '-s',
        script,
        `http://127.0.0.1:${port}`,
      ]);
      return parseWrk(stdout);
    },
  };
}

/** Converts a string to Lua. JSON writes ASCII strings in a form that Lua can read. */
function luaString(text: string): string {
  if (!/^[\x20-\x7e\r\n]*$/.test(text)) throw new RangeError('requests of a load are ASCII');
  return JSON.stringify(text);
}

/** A Lua function that fills in the placeholders of a request. */
function luaRequest(text: string): string {
  const pieces = text.split(PLACEHOLDER).map((piece, at) => (at % 2 === 0 ? luaString(piece) : piece));
  return `function(n, namespace, serial) return ${pieces.join(' .. ')} end`;
}

const FOLLOW_TOKENS = `local newest = 0
function response(status, headers)
  local received = headers["x-confman-token"]
  if received == nil or received == token then return end
  local index = tonumber(received:match(":(%d+)"))
  if index > newest then newest, token = index, received end
end`;

function wrkScript({ plan, port }: Load, seed: number): string {
  const { writes, token } = plan;
  return `local first, count, at, token = ${plan.first}, ${plan.count}, 0, ${luaString(token ?? '')}
local requests = {${requestsByTurns(plan)
    .map((request) => luaRequest(requestText(request, port)))
    .join(', ')}}
local write = ${writes === undefined ? 'nil' : luaRequest(requestText(writes.request, port))}
local function padded(number) return string.format("%0${NUMBER_DIGITS}d", number) end
math.randomseed(${seed})
function request()
  local n = first + ${plan.isRandom === true ? 'math.random(count) - 1' : 'at % count'}
  at = at + 1
  local make = math.random() < ${writes?.share ?? 0} and write or requests[at % #requests + 1]
  return make(padded(n), padded(math.floor(n / ${NAMESPACE_KEYS})), padded(at))
end
${writes === undefined || token === undefined ? '' : FOLLOW_TOKENS}
function done(summary, latency)
  local e = summary.errors
  io.write(string.format("result %d %d %d %d %d\\n", summary.requests, summary.duration, e.status + e.connect + e.read + e.write + e.timeout,
    latency:percentile(50), latency:percentile(99)))
end
`;
}

function parseWrk(output: string): LoadResult {
  const found = /^result (\d+) (\d+) (\d+) (\d+) (\d+)$/m.exec(output);
  if (found === null) throw new Error(`wrk said something else than was expected:\n${output}`);
  const [requests = 0, durationUs = 0, errors = 0, p50Us = 0, p99Us = 0] = found.slice(1).map(Number);
  return { requests, perSecond: requests / (durationUs / 1e6), errors, p50Ms: p50Us / 1_000, p99Ms: p99Us / 1_000 };
}

function nodeGenerator(processes: Processes): Generator {
  const child = processes.fork(new URL('./node-generator.ts', import.meta.url));
  return {
    name: 'Node.js',
    run: async (load) => {
      child.send(load);
      const [result] = (await once(child, 'message')) as [LoadResult];
      return result;
    },
  };
}
