import { syncBuiltinESMExports } from 'node:module';

const undoings: (() => void)[] = [];

/** Replaces properties of a global or of a built-in module, also for modules that have imported them. Getters stay getters. */
export function replace(target: object, properties: object): void {
  for (const [name, descriptor] of Object.entries(Object.getOwnPropertyDescriptors(properties))) {
    const original = Object.getOwnPropertyDescriptor(target, name);
    undoings.push(() => (original === undefined ? Reflect.deleteProperty(target, name) : Object.defineProperty(target, name, original)));
    Object.defineProperty(target, name, descriptor);
  }
  syncBuiltinESMExports();
}

export function restoreAll(): void {
  for (const undo of undoings.splice(0).reverse()) undo();
  syncBuiltinESMExports();
}
