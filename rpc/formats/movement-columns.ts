// The columns of the movements of a period, as the CLI prints them and the HTTP API exports them.
import type { AccountMovement } from '@ledgerline/client';
import { decimalText } from './amounts.ts';
import type { Column } from './statement-csv.ts';

export const MOVEMENT_AMOUNTS = ['opening', 'debits', 'credits', 'closing'] as const;

export const MOVEMENT_COLUMNS: readonly Column<AccountMovement>[] = [
  { name: 'id', cell: ({ id }) => id },
  { name: 'asset', cell: ({ asset }) => asset },
  ...MOVEMENT_AMOUNTS.map((name): Column<AccountMovement> => ({ name, isNumber: true, cell: (row) => decimalText(row[name], row.asset) })),
];
