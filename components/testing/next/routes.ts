/** Finds the layouts and the page of an address in `app`, and runs them as Next.js does on the server. */
import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isValidElement, type ReactNode } from 'react';

const APP = join(import.meta.dirname, '..', '..', '..', 'app');
const FILES = readdirSync(APP, { recursive: true, encoding: 'utf8' });

/** Thrown by `redirect`. */
export class Redirect extends Error {
  override readonly name = 'Redirect';
  readonly address: string;

  constructor(address: string) {
    super(`redirect to ${address}`);
    this.address = address;
  }
}

export interface Route {
  /** From the outside in. The root layout is left out, because it renders `html` and loads fonts. */
  readonly layouts: readonly string[];
  readonly page: string;
  readonly params: Readonly<Record<string, readonly string[]>>;
}

const PAGES = FILES.filter((file) => file.endsWith('/page.tsx')).map((page) => {
  const path = `/${dirname(page)}`.replaceAll(/\/\([^)]+\)/g, '').replace(/\[\.\.\.(\w+)\]/, '(?<$1>.+)');
  const layouts = FILES.filter((file) => file.endsWith('/layout.tsx') && page.startsWith(`${dirname(file)}/`));
  return { page, layouts: layouts.toSorted((a, b) => a.length - b.length), pattern: new RegExp(`^${path}/?$`) };
});

export function routeOf(pathname: string): Route {
  for (const { pattern, ...files } of PAGES) {
    const match = pattern.exec(pathname);
    if (match === null) continue;
    return { ...files, params: Object.fromEntries(Object.entries(match.groups ?? {}).map(([name, path]) => [name, path.split('/')])) };
  }
  throw new Error(`the console has no page ${pathname}`);
}

type ServerComponent = (props: unknown) => ReactNode | Promise<ReactNode>;

/** Runs the component of a file, and any asynchronous component that it returns. */
export async function renderOnServer(file: string, props: object): Promise<ReactNode> {
  const { default: component } = (await import(join(APP, file))) as { readonly default: ServerComponent };
  let node = await component(props);
  while (isValidElement(node) && node.type.constructor.name === 'AsyncFunction') node = await (node.type as ServerComponent)(node.props);
  return node;
}
