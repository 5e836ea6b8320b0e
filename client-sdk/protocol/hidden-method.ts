// Adds methods to plain results without changing how they compare, clone or print.

/**
 * The descriptor of a non-enumerable method that a program can replace by assignment. It is an accessor, because V8
 * defines one faster than a value.
 */
export function hiddenMethod(name: string, method: () => unknown): PropertyDescriptor {
  return {
    get: () => method,
    set(value: unknown) {
      Object.defineProperty(this, name, { value, writable: true, enumerable: true, configurable: true });
    },
    configurable: true,
  };
}
