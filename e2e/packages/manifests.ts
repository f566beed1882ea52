/** Reads the files in `deploy/` like the programs for which they are written. */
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
  readonly valueFrom?: unknown;
}

interface Container {
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly env: readonly Variable[];
}

interface StatefulSet extends Resource {
  readonly spec: { readonly replicas: number; readonly template: { readonly spec: { readonly containers: readonly [Container] } } };
}

/** Returns what the kubelet would start in a pod of the StatefulSet: the command line after `tini --`, and the environment. */
export function podProcess(name: string): { readonly command: readonly string[]; readonly env: Readonly<Record<string, string>> } {
  const set = (documents('kubernetes/nodes.yaml') as readonly StatefulSet[]).find(({ kind }) => kind === 'StatefulSet')!;
  const [{ command, args, env }] = set.spec.template.spec.containers;
  const values: Record<string, string> = {};
  // `$(NAME)` stands for a variable that is defined earlier in the list. Only the pod's name and namespace come from outside.
  for (const { name: variable, value } of env)
    values[variable] =
      value?.replaceAll(/\$\((\w+)\)/g, (_, of: string) => values[of]!) ?? (variable === 'POD_NAMESPACE' ? 'default' : name);
  return { command: [...command.slice(2), ...args], env: values };
}
