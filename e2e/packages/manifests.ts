/** Reads the files in `deploy/` like the programs for which they are written. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';

export const DEPLOY = join(import.meta.dirname, '..', '..', 'deploy');
export const CHART = join(DEPLOY, 'helm', 'confman');

export interface Resource {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string };
}

/** Returns the documents in a file, with anchors and merge keys resolved. */
export function documents(file: string): readonly unknown[] {
  return parseAllDocuments(readFileSync(join(DEPLOY, file), 'utf8'), { merge: true }).map((document) => {
    if (document.errors.length > 0) throw document.errors[0]!;
    return document.toJS() as unknown;
  });
}

interface Variable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: { readonly fieldRef?: { readonly fieldPath: string } };
}

interface Container {
  readonly image?: string;
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly env: readonly Variable[];
}

export interface PodSpec {
  readonly containers: readonly [Container];
  readonly initContainers?: readonly [Container];
}

interface Process {
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** Returns the pod of the StatefulSet or Deployment among these resources. */
export function podOf(resources: readonly unknown[]): PodSpec {
  const workloads = resources as readonly (Resource & { readonly spec: { readonly template: { readonly spec: PodSpec } } })[];
  return workloads.find(({ kind }) => kind === 'StatefulSet' || kind === 'Deployment')!.spec.template.spec;
}

/** Returns what the kubelet would start in a container, in the namespace `default`. */
export function processOf({ command = [], args = [], env }: Container, pod: string, addresses: readonly string[] = ['10.1.2.3']): Process {
  const fields: Readonly<Record<string, string | undefined>> = {
    'metadata.name': pod,
    'metadata.namespace': 'default',
    'status.podIP': addresses[0],
    'status.podIPs': addresses.join(','),
  };
  const values: Record<string, string> = {};
  // `$(NAME)` stands for a variable that is defined earlier in the list.
  const expanded = (text: string): string => text.replaceAll(/\$\((\w+)\)/g, (whole, name: string) => values[name] ?? whole);
  for (const { name, value, valueFrom } of env)
    values[name] = value === undefined ? (fields[valueFrom?.fieldRef?.fieldPath ?? ''] ?? '') : expanded(value);
  return { command: [...command, ...args].map(expanded), env: values };
}

/** Returns the process of a pod of the StatefulSet, with its command line after `tini --`. */
export function podProcess(name: string): Process {
  const { command, env } = processOf(podOf(documents('kubernetes/nodes.yaml')).containers[0], name);
  return { command: command.slice(2), env };
}

/** Runs the start script of a node's container, and returns the environment in which it starts the node. */
export function nodeEnvironment({ command, env }: Process): Readonly<Record<string, string>> {
  const script = command.at(-1)!.replace('exec confman node', 'env');
  const printed = execFileSync('sh', ['-c', script], { env: { PATH: process.env['PATH'], ...env } as unknown as NodeJS.ProcessEnv });
  return Object.fromEntries([...printed.toString().matchAll(/^(\w+)=(.*)$/gm)].map(([, name = '', value = '']) => [name, value]));
}

/** Returns the commands of the manual's steps to restore a Helm release, as words. */
export function restoreCommands(): readonly (readonly string[])[] {
  const sections = readFileSync(join(DEPLOY, '..', 'docs', 'operating', 'helm.md'), 'utf8').split(/^## /m);
  const steps = sections.find((section) => section.startsWith('Restore a backup'))!;
  return steps.match(/^ {7}\S.*/gm)!.map((line) => line.trim().split(' '));
}
