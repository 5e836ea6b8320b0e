// Defines a global `require` for built-in modules, unless there is one. See load-dependencies.ts, its only importer.

const isNeeded = !('require' in globalThis);
if (isNeeded) Reflect.set(globalThis, 'require', process.getBuiltinModule);

export function removeTemporaryRequire(): void {
  if (isNeeded) Reflect.deleteProperty(globalThis, 'require');
}
