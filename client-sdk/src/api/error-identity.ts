// Makes `instanceof` recognize the errors of another copy of this package. A process has several copies if it loads
// both module formats, or if a bundler such as that of Next.js includes one in each route.

/** Matches the errors that have this `name` and these fields. Subclasses keep the standard `instanceof`. */
export function recognizeCopies(errorClass: object, name: string, fields: readonly string[]): void {
  function hasInstance(this: object, value: unknown): boolean {
    if (Function.prototype[Symbol.hasInstance].call(this, value)) return true;
    return this === errorClass && isError(value) && value.name === name && fields.every((field) => field in value);
  }
  Object.defineProperty(errorClass, Symbol.hasInstance, { value: hasInstance, configurable: true });
}

/** Each `vm` context has its own `Error` class. */
function isError(value: unknown): value is Error {
  return value instanceof Error || Object.prototype.toString.call(value) === '[object Error]';
}
