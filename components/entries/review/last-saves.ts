/** Remembers the version token of this browser's last save in a few namespaces. A cookie holds them, like the session's token. */
import { cookieSlot } from '../../shell/reads/token-storage.ts';

const NAMESPACES_MAX = 6;

const slotOf = (clusterId: string): ReturnType<typeof cookieSlot> => cookieSlot(`confman_saved_${clusterId}`);

/** Returns the namespaces with the tokens of their last saves, newest first. */
export function allSaves(clusterId: string): readonly [namespace: string, token: string][] {
  return [...new URLSearchParams(slotOf(clusterId).read())];
}

export function rememberSave(clusterId: string, namespace: string, token: string): void {
  const others = allSaves(clusterId).filter(([name]) => name !== namespace);
  slotOf(clusterId).write(new URLSearchParams([[namespace, token], ...others].slice(0, NAMESPACES_MAX)).toString());
}

/** Returns the tokens of the last saves in these namespaces, newest first. */
export function lastSaves(clusterId: string, namespaces: readonly string[]): readonly string[] {
  return allSaves(clusterId)
    .filter(([name]) => namespaces.includes(name))
    .map(([, token]) => token);
}
