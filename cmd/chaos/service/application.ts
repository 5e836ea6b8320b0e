// The interfaces through which a chaos run controls the user's service, load generator and invariant check.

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

/** A run calls the methods in this order. Problems are recorded as events. */
export interface Application {
  /** Absent without a service command. */
  readonly instances: ServiceInstances | undefined;
  /** Starts the service, and then the load generator. Throws if the service does not start. */
  start(): Promise<void>;
  /** Restarts or resumes every instance, asks the load generator to finish, and waits until it has. */
  stopLoad(): Promise<void>;
  /** Runs the user's check, while the service and the cluster are healthy. Skips it if a command has failed. */
  check(): Promise<void>;
  /** Stops all processes, which also ends a pending call of the other methods. Idempotent. */
  close(): Promise<void>;
}
