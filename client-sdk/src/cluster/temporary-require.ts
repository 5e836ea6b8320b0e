// Defines a global `require` for built-in modules, but only in an ES module bundle that lacks one. See
// load-dependencies.ts, its only importer.

/** A bundler replaces `require` with a function that throws unless there is a global one. */
function isRequireUnusable(): boolean {
  if (typeof require !== 'function') return false;
  try {
    require('node:process');
    return false;
  } catch {
    return true;
  }
}

const isNeeded = !('require' in globalThis) && isRequireUnusable();
if (isNeeded) Reflect.set(globalThis, 'require', process.getBuiltinModule);

export function removeTemporaryRequire(): void {
  if (isNeeded) Reflect.deleteProperty(globalThis, 'require');
}
