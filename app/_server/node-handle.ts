import type { Readable } from 'node:stream';

/** A request from a page or route handler to the API, with the same content as an HTTP request. */
export interface InjectRequest {
  readonly method: string;
  /** Path and query, with their original percent-encoding. */
  readonly url: string;
  /** Headers, with names in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  /** Address of the caller; that of this machine by default. */
  readonly remoteAddress?: string | undefined;
  readonly payload?: Readable | Buffer | string | undefined;
  /** Whether the promise resolves as soon as the headers are known. `stream()` then returns the body while it arrives. */
  readonly payloadAsStream?: boolean | undefined;
}

export interface InjectResponse {
  readonly statusCode: number;
  readonly headers: Readonly<Record<string, string | number | readonly string[] | undefined>>;
  /** Returns the body. This also works for responses that are not streamed. */
  stream(): Readable;
}

/**
 * The running node as the web thread sees it. The process puts it on `globalThis` under a global symbol. It cannot be a variable of a
 * module, because Next bundles its own instances of the modules.
 */
export interface NodeHandle {
  readonly nodeId: string;
  /** Whether anybody can sign in with a password. */
  readonly hasLocalUsers: () => boolean;
  /** Returns the id of the cluster; null until the cluster is formed or joined. */
  readonly clusterId: () => string | null;
  /** The REST API, which is called without a socket. */
  readonly api: { inject(request: InjectRequest): Promise<InjectResponse> };
  /** Header in which the process's own public port writes the address of a caller; null if no trusted port writes it. */
  readonly remoteHeader: string | null;
  readonly settings: {
    readonly lab: boolean;
    readonly clusterName: string;
    /** Command that starts Confman on the machine of this node. */
    readonly command: string;
    /**
     * `provider` is the label of the button that leads to the provider; null if there is none. `keys` tells whether the form for keys is
     * visible or behind a link.
     */
    readonly signIn: { readonly provider: string | null; readonly keys: 'shown' | 'folded' };
  };
}

const handleKey = Symbol.for('confman.node');

function findHandle(): NodeHandle | undefined {
  return (globalThis as { [handleKey]?: NodeHandle | undefined })[handleKey];
}

/** Whether a node runs in this process. */
export function hasNodeHandle(): boolean {
  return findHandle() !== undefined;
}

/** The console was started without a node in its process. */
export class NodeHandleMissingError extends Error {
  override readonly name = 'NodeHandleMissingError';
  constructor() {
    super(
      'no Confman node runs in this process: start it with `confman node` or `confman up`, or set CONFMAN_DATA for an embedded one-node cluster',
    );
  }
}

/**
 * Returns the node that runs in this process.
 *
 * @throws NodeHandleMissingError if there is none
 */
export function nodeHandle(): NodeHandle {
  const handle = findHandle();
  if (handle === undefined) throw new NodeHandleMissingError();
  return handle;
}
