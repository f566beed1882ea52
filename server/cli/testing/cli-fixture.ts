/** Gives each test of a file a new cluster and working directory. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach } from 'vitest';
import { type CliResult, type TestProcess, TestWorkspace } from './test-io.ts';
import { apiKey, TestNode } from './test-node.ts';
import type { TestApiOptions } from '../../features/testing/test-api.ts';

export class CliFixture {
  api!: TestNode;
  workspace!: TestWorkspace;

  constructor(options: TestApiOptions = {}) {
    beforeEach(async () => {
      this.api = await TestNode.start(options);
      this.workspace = new TestWorkspace();
    });
    afterEach(async () => {
      await this.api.stop();
      this.workspace.remove();
    });
  }

  /** Runs a command as an administrator. */
  readonly run = (argv: readonly string[], process: TestProcess = {}): Promise<CliResult> =>
    this.workspace.run(argv, { ...process, env: { CONFMAN_ENDPOINT: this.api.url, CONFMAN_KEY: apiKey, ...process.env } });

  /** The same for a command line. Single quotes group words. */
  readonly confman = (line: string, process: TestProcess = {}): Promise<CliResult> => {
    const argv = (line.match(/(?:'[^']*'|[^\s'])+/g) ?? []).map((word) => word.replaceAll("'", ''));
    return this.run(argv, process);
  };

  readonly write = (files: Readonly<Record<string, string>>): void => {
    for (const [path, content] of Object.entries(files)) {
      mkdirSync(dirname(this.path(path)), { recursive: true });
      writeFileSync(this.path(path), content);
    }
  };

  path(path: string): string {
    return join(this.workspace.cwd, path);
  }

  /** Returns `namespace key=value` for all entries. */
  readonly stored = (): readonly string[] =>
    this.api.namespaces().flatMap((namespace) => this.api.entries(namespace).map(({ key, value }) => `${namespace} ${key}=${value}`));
}
