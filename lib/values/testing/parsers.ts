/** Runs the formats' own parsers on many texts. Each result is null where the parser refuses the text. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PARSERS } from '../../../scripts/parsers.mjs';
import { programsOf } from '../../../scripts/tools.mjs';
import { must } from '../../kernel/assert.ts';
import { jsonData } from '../json-data.ts';

/** The data of a text, with `/` between a section and a name. */
export type Reading = Readonly<Record<string, unknown>> | null;
export interface Parser {
  readonly isInstalled: boolean;
  readonly read: (texts: readonly string[]) => readonly Reading[];
}

/** Writes the texts to the files `0`, `1`, … of a temporary folder, and calls `read` with the path of the program. */
function parser(name: keyof typeof PARSERS, read: (program: string, files: readonly string[], cwd: string) => readonly Reading[]): Parser {
  const programs = programsOf(PARSERS[name]);
  const readAll = (texts: readonly string[]): readonly Reading[] => {
    const cwd = mkdtempSync(join(tmpdir(), 'confman-parser-'));
    try {
      for (const [at, text] of texts.entries()) writeFileSync(join(cwd, String(at)), text);
      return read(join(programs ?? '', PARSERS[name].program), Object.keys(texts), cwd);
    } finally {
      rmSync(cwd, { recursive: true });
    }
  };
  return { isInstalled: programs !== null, read: readAll };
}

/** Runs a program that prints one line of JSON for each file. */
function jsonLines(program: string, args: readonly string[], cwd: string): readonly Reading[] {
  const lines = execFileSync(program, args, { cwd, encoding: 'utf8', maxBuffer: 1 << 26 }).trimEnd();
  return lines.split('\n').map((line) => jsonData(line) as Reading);
}

/**
 * Runs a program once for each file, whose path is `$file` in the arguments. A shell starts it, because each fork of a test's large process
 * costs more than the program. @returns the outputs, or null where the program has failed
 */
function outputsOf(program: string, args: string, files: readonly string[], cwd: string): readonly (string | null)[] {
  const script = String.raw`for name; do file=$PWD/$name; "$0" ${args} 2>/dev/null || printf '\2'; printf '\1'; done`;
  const outputs = execFileSync('/bin/sh', ['-c', script, program, ...files], { cwd, encoding: 'utf8' }).split('\u0001');
  return outputs.slice(0, -1).map((output) => (output.endsWith('\u0002') ? null : output));
}

function python(imports: string, expression: string): Parser {
  const script = `
import json, math, sys, ${imports}
def plain(data):
    if isinstance(data, dict): return {str(name): plain(member) for name, member in data.items()}
    if isinstance(data, list): return [plain(item) for item in data]
    if isinstance(data, float) and not math.isfinite(data): return {'float': str(data)}
    return data if data is None or isinstance(data, (str, int, float)) else str(data)
def ini(text):
    config = configparser.ConfigParser(interpolation=None)
    config.optionxform = str
    config.read_string(text)
    return {f'{section}/{name}': value for section in config.sections() for name, value in config[section].items()}
for file in sys.argv[1:]:
    text = open(file, encoding='utf-8').read()
    try: data = ${expression}
    except Exception: data = None
    print(json.dumps(plain(data) if isinstance(data, dict) else None))
`;
  return parser('python', (program, files, cwd) => jsonLines(program, ['-c', script, ...files], cwd));
}

export const configparser = python('configparser', 'ini(text)');
export const tomllib = python('tomllib', 'tomllib.loads(text)');
export const pyYaml = python('yaml', 'yaml.safe_load(text)');
/** Gives each member as Python prints it, which shows the types of keys and values. */
export const typedPyYaml = python('pprint, yaml', '{name: pprint.pformat(data) for name, data in yaml.safe_load(text).items()}');
export const typedTomllib = python('pprint, tomllib', '{name: pprint.pformat(data) for name, data in tomllib.loads(text).items()}');

const JAVA = String.raw`
import java.nio.file.*;
import java.util.*;
import java.util.stream.*;
public class Read {
  static String quoted(Object text) {
    return text.toString().chars().mapToObj(code -> "\\" + String.format("u%04x", code)).collect(Collectors.joining("", "\"", "\""));
  }
  public static void main(String[] files) throws Exception {
    for (String file : files) {
      Properties properties = new Properties();
      try (java.io.Reader reader = Files.newBufferedReader(Path.of(file))) {
        properties.load(reader);
        System.out.println(properties.entrySet().stream().map(each -> quoted(each.getKey()) + ":" + quoted(each.getValue())).collect(Collectors.joining(",", "{", "}")));
      } catch (IllegalArgumentException refused) {
        System.out.println("null");
      }
    }
  }
}
`;

export const javaProperties = parser('java', (program, files, cwd) => {
  writeFileSync(join(cwd, 'Read.java'), JAVA);
  return jsonLines(program, ['-XX:TieredStopAtLevel=1', 'Read.java', ...files], cwd);
});

/** Reads the variables `A`, `B` and `C`. No command can be found, and any error message counts as a refusal. */
export const bash = parser('bash', (program, files, cwd) => {
  const script = String.raw`for file; do
    ( . "./$file" >/dev/null; wait; for name in A B C; do [[ -v $name ]] && printf '%s\0%s\0' $name "${'$'}{!name}"; done ) 2>errors
    [[ -s errors ]] && printf '\2'; printf '\1'
  done`;
  const options = { cwd, env: { NODE_ENV: 'test', PATH: join(cwd, 'none'), HOME: cwd }, encoding: 'utf8', stdio: 'pipe' } as const;
  const outputs = execFileSync(program, ['--norc', '-c', script, 'bash', ...files], options).split('\u0001');
  return outputs.slice(0, -1).map((output) => {
    const parts = output.split('\0');
    return output.endsWith('\u0002')
      ? null
      : Object.fromEntries(parts.flatMap((value, at) => (at % 2 === 1 ? [[parts[at - 1] ?? '', value]] : [])));
  });
});

/** Collects the values of repeated names in lists. */
function withLists(pairs: readonly (readonly [string, unknown])[]): Reading {
  const valuesOf = (key: string): readonly unknown[] => pairs.filter(([other]) => other === key).map(([, value]) => value);
  return Object.fromEntries(pairs.map(([key, value]) => [key, valuesOf(key).length > 1 ? valuesOf(key) : value]));
}

export const gitConfig = parser('git', (program, files, cwd) =>
  outputsOf(program, 'config --file "$file" --null --list', files, cwd).map((stdout) => {
    if (stdout === null) return null;
    const pairs = Array.from(
      stdout.matchAll(/([^\0\n]+)(?:\n([^\0]*))?\0/g),
      ([, key = '', value]) => [key.replaceAll('.', '/'), value ?? true] as const,
    );
    return withLists(pairs);
  }),
);

/** Returns the value that wins for each name. A text may include the file `included`, which sets `user.name` and `core.name`. */
export const gitValues = parser('git', (program, files, cwd) => {
  writeFileSync(join(cwd, 'included'), '[user]\nname = 0\n[core]\nname = 0\n');
  return outputsOf(program, 'config --file "$file" --includes --list', files, cwd).map((output) => {
    const listed = must(output, 'git reads the text');
    return Object.fromEntries(Array.from(listed.matchAll(/^(.+)=(.*)$/gm), ([, name = '', value]) => [name, value]));
  });
});

/** Returns the last argument that a server gets for the options `a-b` and `c`. A text may include the file `included`, which sets both. */
export const mysqlArguments = parser('mysql', (program, files, cwd) => {
  writeFileSync(join(cwd, 'included'), '[mysqld]\na-b = 0\nc = 0\n');
  return outputsOf(program, '--defaults-file="$file" mysqld server mariadb', files, cwd).map((output) => {
    const listed = must(output, 'MySQL reads the text').replaceAll('_', '-');
    return Object.fromEntries(Array.from(listed.matchAll(/^--(?:loose-|skip-)?(a-b|c)\b.*/gm), ([whole, name = '']) => [name, whole]));
  });
});

/** Reads the section `s`. No value may contain a line that begins with `--`. */
export const mysqlOptions = parser('mysql', (program, files, cwd) =>
  outputsOf(program, '--defaults-file="$file" s', files, cwd).map((stdout) => {
    if (stdout === null) return null;
    const options = `\n${stdout}`.slice(0, -1).split('\n--').slice(1);
    const pairs = options
      .map((option) => /^([^=]*)(?:=(.*))?$/s.exec(option) ?? [])
      .map(([, name, value]) => [`s/${name}`, value ?? true] as const);
    // This program prints any text as a name, but a server refuses what no option can be called.
    return pairs.every(([key]) => /^s\/[\w.-]+$/.test(key)) ? withLists(pairs) : null;
  }),
);

/** Booleans are typed; numbers are text, and null is the empty text. */
export const phpIni = parser('php', (program, files, cwd) => {
  const script = `foreach (array_slice($argv, 1) as $file) {
    $sections = @parse_ini_file("./$file", true);
    $typed = @parse_ini_file("./$file", true, INI_SCANNER_TYPED);
    $data = [];
    foreach ($sections ?: [] as $section => $members)
      foreach (is_array($members) ? $members : [] as $name => $value)
        $data["$section/$name" . (is_array($value) ? '[]' : '')] = is_bool($typed[$section][$name] ?? null) ? $typed[$section][$name] : $value;
    echo json_encode($sections === false ? null : (object) $data, JSON_INVALID_UTF8_SUBSTITUTE), "\\n";
  }`;
  return jsonLines(program, ['-n', '-r', script, '--', ...files], cwd);
});
