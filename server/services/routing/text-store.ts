/**
 * Stores texts as UTF-8 outside V8's heap, where they cost no garbage collection and no heap limit applies. A text is a chain of equal
 * blocks, so freed space is reused at once. The operating system provides a page only when a block in it is first used.
 */
import { assert } from '../../../lib/kernel/assert.ts';

const BLOCK_BYTES = 128;
const NONE = -1;

/** Location of a stored text. */
export interface Chain {
  readonly first: number;
  /** Length of the text in UTF-8. */
  readonly bytes: number;
}

const blocksOf = (bytes: number): number => Math.ceil(bytes / BLOCK_BYTES);

/** Memory that a text of this length takes, with the links between its blocks. */
export function storedBytes(bytes: number): number {
  return blocksOf(bytes) * (BLOCK_BYTES + Int32Array.BYTES_PER_ELEMENT);
}

export class TextStore {
  readonly #data: Buffer;
  /** Successor of each block, in its chain or in the list of free blocks. */
  readonly #next: Int32Array;
  #firstFreeBlock = NONE;
  /** Number of blocks that have ever been used. */
  #touchedBlocks = 0;
  #usedBlocks = 0;

  constructor(bytesMax: number) {
    this.#next = new Int32Array(blocksOf(bytesMax));
    this.#data = Buffer.allocUnsafeSlow(this.#next.length * BLOCK_BYTES);
  }

  /** Memory of the blocks that were used and are free now. */
  get idleBytes(): number {
    return (this.#touchedBlocks - this.#usedBlocks) * BLOCK_BYTES;
  }

  /** The caller keeps the sum of `storedBytes` within the size of the store. @param bytes length of `text` in UTF-8 */
  add(text: string, bytes: number): Chain {
    let first = NONE;
    for (let left = blocksOf(bytes), last = NONE; left > 0; left -= 1) {
      const block = this.#allocateBlock();
      if (last === NONE) first = block;
      else this.#next[last] = block;
      last = block;
    }
    this.#usedBlocks += blocksOf(bytes);
    const chain = { first, bytes };
    let source: Buffer | undefined;
    this.#eachRun(chain, (start, end, offset) => {
      if (end - start === bytes) this.#data.write(text, start, bytes);
      else (source ??= Buffer.from(text)).copy(this.#data, start, offset, offset + end - start);
    });
    return chain;
  }

  read(chain: Chain): string {
    let text = '';
    const runs: Buffer[] = [];
    this.#eachRun(chain, (start, end) => {
      if (end - start === chain.bytes) text = this.#data.toString('utf8', start, end);
      else runs.push(this.#data.subarray(start, end));
    });
    return runs.length === 0 ? text : Buffer.concat(runs, chain.bytes).toString();
  }

  /** Erases the text. Its chain must not be used again. */
  remove(chain: Chain): void {
    if (chain.first === NONE) return;
    let last = chain.first;
    this.#eachRun(chain, (start, end) => {
      this.#data.fill(0, start, end);
      last = blocksOf(end) - 1;
    });
    // The blocks keep their order, so that the next text of this size is contiguous too.
    this.#next[last] = this.#firstFreeBlock;
    this.#firstFreeBlock = chain.first;
    this.#usedBlocks -= blocksOf(chain.bytes);
  }

  #allocateBlock(): number {
    const block = this.#firstFreeBlock;
    if (block !== NONE) {
      this.#firstFreeBlock = this.#next[block] ?? NONE;
      return block;
    }
    assert(this.#touchedBlocks < this.#next.length, 'the text store has a free block');
    this.#touchedBlocks += 1;
    return this.#touchedBlocks - 1;
  }

  /** Visits each run of adjacent blocks with its range in the store, and its offset in the text. */
  #eachRun({ first, bytes }: Chain, visit: (start: number, end: number, offset: number) => void): void {
    for (let offset = 0, block = first; offset < bytes; block = this.#next[block] ?? NONE) {
      const start = block * BLOCK_BYTES;
      let length = BLOCK_BYTES;
      for (; offset + length < bytes && this.#next[block] === block + 1; block += 1) length += BLOCK_BYTES;
      visit(start, start + Math.min(length, bytes - offset), offset);
      offset += length;
    }
  }
}
