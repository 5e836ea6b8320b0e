// Provides the role of the signed-in user to the views, which omit what the gateway would refuse.
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';

export interface Caller {
  readonly name: string;
  readonly role: string;
}

export const CallerContext = createContext<Caller | undefined>(undefined);

/** A scoped user reads only the accounts and keys of its grant, and neither the log nor the cluster's activity. */
export function useIsScoped(): boolean {
  return useContext(CallerContext)?.role === 'scoped';
}
