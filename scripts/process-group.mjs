/**
 * Sends a signal to a process group.
 * @param {number} group
 * @param {NodeJS.Signals | 0} signal
 * @returns {boolean} whether the group still had a process
 */
export function signalGroup(group, signal) {
  try {
    return process.kill(-group, signal);
  } catch (error) {
    const { code } = /** @type {NodeJS.ErrnoException} */ (error);
    // macOS reports EPERM for a group that has only zombies.
    if (code !== 'ESRCH' && code !== 'EPERM') throw error;
    return false;
  }
}
