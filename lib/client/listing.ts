/** Reads lists that the API returns in pages. */
import { isConfmanError } from './errors.ts';
import type { Answer } from './types.ts';

export interface Page<T> {
  readonly items: readonly T[];
  readonly nextCursor: string | null;
}

export interface PageOptions {
  /** Items per page, 1 to 1000. */
  readonly limit?: number | undefined;
  /** `nextCursor` of an earlier page, to continue after it. */
  readonly cursor?: string | undefined;
}

/** How often `all` starts again when its cursor has expired. */
const restartsMax = 3;

/** A list that can be read item by item (`for await`), page by page, or completely. All pages show the same state as the first one. */
export class Listing<T, P extends Page<T> = Page<T>> implements AsyncIterable<T> {
  readonly #load: (cursor: string | undefined) => Promise<Answer<P>>;
  readonly #cursor: string | undefined;

  constructor(load: (cursor: string | undefined) => Promise<Answer<P>>, cursor: string | undefined) {
    this.#load = load;
    this.#cursor = cursor;
  }

  /** Returns only the first page. */
  async page(): Promise<Answer<P>> {
    return this.#load(this.#cursor);
  }

  async *pages(): AsyncGenerator<Answer<P>, void, undefined> {
    let cursor = this.#cursor;
    do {
      const response = await this.#load(cursor);
      yield response;
      cursor = response.data.nextCursor ?? undefined;
    } while (cursor !== undefined);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<T, void, undefined> {
    for await (const page of this.pages()) yield* page.data.items;
  }

  /** Returns all items from one state. Starts again if that state is no longer available before the last page is read. */
  async all(): Promise<readonly T[]> {
    for (let restarts = 0; ; restarts++) {
      const items: T[] = [];
      try {
        for await (const item of this) items.push(item);
        return items;
      } catch (error) {
        if (restarts === restartsMax || this.#cursor !== undefined || !isConfmanError(error, 'cursor-expired')) throw error;
      }
    }
  }
}
