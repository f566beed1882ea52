/** Password hashes: `scrypt$N$r$p$salt$hash`. They name their parameters, so that new hashes can have a higher cost. */
import { scrypt, timingSafeEqual } from 'node:crypto';

/** 32 MiB per hash. */
const COST = 'scrypt$32768$8$3';
const HASH_BYTES = 32;
const MEMORY_BYTES_MAX = 256 * 1024 * 1024;
const QUEUED_MAX = 32;

/** Hashes on the thread pool, one password at a time, because the log needs the same pool for its writes. */
export class Passwords {
  #queueTail: Promise<unknown> = Promise.resolve();
  #queueLength = 0;
  readonly #cost: string;

  constructor(cost = COST) {
    this.#cost = cost;
  }

  get isBusy(): boolean {
    return this.#queueLength >= QUEUED_MAX;
  }

  async hash(password: string, salt: Uint8Array): Promise<string> {
    return this.#derive(password, `${this.#cost}$${Buffer.from(salt).toString('hex')}`);
  }

  /** @param storedHash null for an unknown user, which takes as long as a wrong password */
  async verify(password: string, storedHash: string | null): Promise<boolean> {
    const derived = await this.#derive(password, storedHash?.slice(0, storedHash.lastIndexOf('$')) ?? `${this.#cost}$00`);
    return storedHash !== null && timingSafeEqual(Buffer.from(derived), Buffer.from(storedHash));
  }

  async #derive(password: string, parameters: string): Promise<string> {
    const [, N, r, p, salt = ''] = parameters.split('$');
    const options = { N: Number(N), r: Number(r), p: Number(p), maxmem: MEMORY_BYTES_MAX };
    const run = async (): Promise<Buffer> =>
      new Promise((resolve, reject) => {
        scrypt(password.normalize('NFKC'), Buffer.from(salt, 'hex'), HASH_BYTES, options, (error, key) =>
          error === null ? resolve(key) : reject(error),
        );
      });
    this.#queueLength += 1;
    const key = this.#queueTail.then(run, run).finally(() => (this.#queueLength -= 1));
    this.#queueTail = key;
    return `${parameters}$${(await key).toString('hex')}`;
  }
}
