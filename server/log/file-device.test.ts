/** Simulated disks show that the log waits for its syncs. These tests show that the real device passes them on to the kernel. */
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { FileDevice } from './file-device.ts';

// Linux lets a program open `/dev/null` and `/proc`, but refuses to sync them. So the refusal proves the call.
describe.runIf(process.platform === 'linux')('on Linux', () => {
  const REFUSED = { code: 'EINVAL' };

  function deviceIn(dir: string): FileDevice {
    const device = new FileDevice(dir);
    onTestFinished(() => device.close());
    return device;
  }

  test('every sync of a file reaches the kernel, and reports its failure', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'confman-device-'));
    onTestFinished(() => rmSync(dir, { recursive: true }));
    symlinkSync('/dev/null', join(dir, 'segment'));
    const file = deviceIn(dir).open('segment');
    onTestFinished(() => file.close());

    const refused = { ...REFUSED, syscall: 'fdatasync' };
    expect(await new Promise((resolve) => void file.sync(resolve))).toMatchObject(refused);
    expect(await new Promise((resolve) => void file.fill(1, resolve))).toMatchObject(refused);
    expect(() => file.syncNow()).toThrow(expect.objectContaining(refused));
  });

  test('a sync of the directory reaches the kernel', () => {
    const device = deviceIn('/proc/self');
    expect(() => device.syncDirectory()).toThrow(expect.objectContaining({ ...REFUSED, syscall: 'fsync' }));
  });
});
