/** Password hashes: `scrypt$N$r$p$salt$hash`. They name their parameters, so that new hashes can have a higher cost. */
import { scrypt, timingSafeEqual } from 'node:crypto';

/** 32 MiB per hash. */
const COST = 'scrypt$32768$8$3';
const HASH_BYTES = 32;
const MEMORY_BYTES_MAX = 256 * 1024 * 1024;
const QUEUED_MAX = 32;

/** Hashes on the thread pool, one password at a time, because the log needs the same pool for its writes. */
export class Passwords {
  #last: Promise<unknown> = Promise.resolve();
  #queued = 0;

  get isBusy(): boolean {
    return this.#queued >= QUEUED_MAX;
  }

  async hash(password: string, salt: Uint8Array): Promise<string> {
    return this.#derive(password, `${COST}$${Buffer.from(salt).toString('hex')}`);
  }

  /** @param stored null for an unknown user, which takes as long as a wrong password */
  async verify(password: string, stored: string | null): Promise<boolean> {
    const derived = await this.#derive(password, stored?.slice(0, stored.lastIndexOf('$')) ?? `${COST}$00`);
    return stored !== null && timingSafeEqual(Buffer.from(derived), Buffer.from(stored));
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
    this.#queued += 1;
    const key = this.#last.then(run, run).finally(() => (this.#queued -= 1));
    this.#last = key;
    return `${parameters}$${(await key).toString('hex')}`;
  }
}
