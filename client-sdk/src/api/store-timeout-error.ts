// The failure of a store that has not provided a connection or renewed a lease in time.

export class StoreTimeoutError extends Error {}
