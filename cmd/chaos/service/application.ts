// The interface through which faults control the instances of a service.

export interface Interception {
  /** A request is on its way to an instance, or the instance has begun to respond. */
  readonly phase: 'request' | 'response';
  /** Default: any instance. */
  readonly instance?: string;
  readonly limitMs: number;
  readonly signal: AbortSignal;
}

/** The processes of the user's service, or the gateways. They have names such as `service-1` and `gateway-2`. */
export interface ServiceInstances {
  names(): readonly string[];
  /**
   * Waits for the load generator's next request or response, and returns the instance that handles it. A response is
   * discarded, so the caller must kill that instance. Returns `undefined` if there is none within the limit.
   */
  intercept(interception: Interception): Promise<string | undefined>;
  /** The number of the load generator's connections that are waiting for a response from the instance. */
  inFlight(name: string): number;
  /** Kills the instance with all its child processes. Returns whether it exited because of the SIGKILL. */
  kill(name: string): Promise<boolean>;
  /** Shuts the instance down with SIGTERM. Returns whether it exited with status 0. Any other exit is a crash. */
  stop(name: string): Promise<boolean>;
  /** Resolves when the instance is ready, or has failed to start. */
  start(name: string): Promise<void>;
  /** Returns whether the operating system reports that the instance is now suspended. */
  pause(name: string): Promise<boolean>;
  resume(name: string): Promise<void>;
}
