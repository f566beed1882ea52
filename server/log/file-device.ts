import {
  close,
  closeSync,
  fdatasync,
  fdatasyncSync,
  fstatSync,
  fsyncSync,
  openSync,
  readdirSync,
  readSync,
  renameSync,
  unlinkSync,
  write,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';

import { makeDirDurable } from '../libraries/disk/durable.ts';
import type { LogDevice, LogDeviceFile } from './device.ts';

/** Bytes of zeros in one write. They are few, so that a sync of the log, which has to wait for the write, is not delayed for long. */
const FILL_BYTES = 512 * 1024;

/** A directory on a real file system. `fdatasync` runs in libuv's thread pool, so it does not block the event loop. */
export class FileDevice implements LogDevice {
  readonly #dir: string;
  readonly #dirFd: number;

  /** Opens the directory. Creates it durably if it does not exist. */
  constructor(dir: string) {
    this.#dir = dir;
    makeDirDurable(dir);
    this.#dirFd = openSync(dir, 'r');
  }

  list(): readonly string[] {
    return readdirSync(this.#dir);
  }

  open(name: string): LogDeviceFile {
    return new OpenFile(openSync(join(this.#dir, name), 'r+'));
  }

  create(name: string): LogDeviceFile {
    return new OpenFile(openSync(join(this.#dir, name), 'wx+', 0o600));
  }

  rename(from: string, to: string): void {
    renameSync(join(this.#dir, from), join(this.#dir, to));
  }

  remove(name: string): void {
    unlinkSync(join(this.#dir, name));
  }

  syncDirectory(): void {
    fsyncSync(this.#dirFd);
  }

  schedule(task: () => void): void {
    setImmediate(task);
  }

  close(): void {
    closeSync(this.#dirFd);
  }
}

class OpenFile implements LogDeviceFile {
  readonly #fd: number;
  /**
   * Number of operations in libuv's pool. The file must stay open until they end, or they could hit another file with a reused descriptor.
   */
  #pendingOperations = 0;
  #isClosing = false;

  constructor(fd: number) {
    this.#fd = fd;
  }

  size(): number {
    return fstatSync(this.#fd).size;
  }

  read(offset: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafeSlow(length);
    let bytesRead = 0;
    while (bytesRead < length) {
      const n = readSync(this.#fd, bytes, bytesRead, length - bytesRead, offset + bytesRead);
      if (n === 0) break;
      bytesRead += n;
    }
    return bytesRead === length ? bytes : bytes.subarray(0, bytesRead);
  }

  write(bytes: Uint8Array, start: number, end: number, offset: number): void {
    for (let at = start; at < end;) at += writeSync(this.#fd, bytes, at, end - at, offset + at - start);
  }

  sync(callback: (error: Error | null) => void): void {
    this.#pendingOperations += 1;
    fdatasync(this.#fd, (error) => {
      this.#endOperation();
      callback(error);
    });
  }

  syncNow(): void {
    fdatasyncSync(this.#fd);
  }

  fill(length: number, callback: (error: Error | null) => void): void {
    const zeros = Buffer.alloc(Math.min(FILL_BYTES, length));
    const step = (at: number): void => {
      if (this.#isClosing) return callback(new Error('the file was closed while it was being filled'));
      if (at >= length) return this.sync(callback);
      this.#pendingOperations += 1;
      write(this.#fd, zeros, 0, Math.min(zeros.length, length - at), at, (error, written) => {
        this.#endOperation();
        if (error !== null) return callback(error);
        this.sync((syncError) => (syncError === null ? step(at + written) : callback(syncError)));
      });
    };
    step(0);
  }

  close(): void {
    this.#isClosing = true;
    if (this.#pendingOperations === 0) closeSync(this.#fd);
  }

  #endOperation(): void {
    this.#pendingOperations -= 1;
    if (this.#isClosing && this.#pendingOperations === 0) close(this.#fd);
  }
}
