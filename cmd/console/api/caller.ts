// Provides the role of the signed-in user to the views, which omit what the gateway would refuse.
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';

export interface Caller {
  readonly name: string;
  readonly role: string;
}

export const CallerContext = createContext<Caller | undefined>(undefined);

/** A scoped user reads only the accounts and transactions that its grant covers, and not the cluster's activity. */
export function useIsScoped(): boolean {
  return useContext(CallerContext)?.role === 'scoped';
}
