// Recognises the rows of a CSV statement that are not payments: totals, balances and row counts. It is a heuristic, so
// the import names every such row, and `--summary-rows keep` turns it off.

const any = (...patterns: readonly string[]): string => `(?:${patterns.join('|')})`;

const DATE = String.raw`(?:\d{1,4}[./-]\d{1,2}[./-]\d{0,4}|\d{1,2}[ -]\p{L}{3,9}\.?[ -]\d{2,4}|\p{L}{3,9}\.? \d{1,2},? \d{4}|(?:19|20)\d{2}[01]\d[0-3]\d)`;
const TOTAL = any(
  'totals?',
  'totale?s?',
  'totaa?l',
  'totalt',
  'sum',
  'summe',
  'summa',
  'suma',
  'somme',
  'soma',
  'gesamt',
  'razem',
  'celkem',
);
const BALANCE = any('balance', 'bal\\.?', 'saldo', 'solde', 'kontostand', 'saldi');
const WHICH_BALANCE = any(
  'opening|closing|beginning|starting|start|ending|end|initial|final|previous|prior|new|old|current|available|ledger|booked',
  'account|statement|daily|end of day|running|alter|neuer|ancien|nouveau|ingående|utgående|inngående',
);
const BALANCE_SUFFIX = any(
  '(?:brought|carried) (?:forward|over|down)|forward|[bc]/?f(?:wd)?|[bc]/d',
  'ini[ct]ial[e]?|iniziale|finale?|anterior|atual|actual|pr[ée]c[ée]dent|d[ée]biteur|cr[ée]diteur|disponible|alt|neu|początkowe|końcowe',
);
const WHAT_IS_SUMMED = any(
  'credits?|debits?|deposits?|withdrawals?|payments?|fees?|charges?|amounts?|transactions?|records?|rows|items|entries|balance|net|gross',
  '(?:money|paid) (?:in|out)|in|out|due|period|month|page|g[ée]n[ée]ral|geral|soll|haben|gutschriften|belastungen|cr[ée]dits?|d[ée]bits?',
);

/** Labels that no payee has. */
const CERTAIN_LABELS = any(
  `(?:${WHICH_BALANCE} )*${BALANCE}(?: ${BALANCE_SUFFIX})*`,
  '(?:anfangs|end|schluss|eröffnungs|tages|abschluss|konto|begin|eind|start|slut)(?:saldo|bestand)|saldovortrag|übertrag',
  '(?:brought|carried) forward|end of (?:statement|report|file)',
  `(?:grand|sub|sous|net|page|daily|monthly|period|statement|running)[ -]?${TOTAL}|zwischensumme|endsumme|gesamt(?:summe|betrag)|i alt|yhteensä`,
  `${TOTAL}(?: (?:of|des|der))?(?: (?:and|&|/)| ${WHAT_IS_SUMMED})+`,
  `(?:(?:total )?(?:number|no\\.?|count) of ${WHAT_IS_SUMMED}|(?:record|row|transaction) count|anzahl(?: (?:der )?(?:buchungen|umsätze))?)`,
);
/** What may follow a label: a period, a currency, a note in brackets, a figure. */
const QUALIFIER = any(
  '(?:as (?:of|at|on)|for|at|on|per|am|vom|zum|au|al|em) .*',
  DATE,
  '\\(.*\\)',
  '(?:in )?(?:eur|usd|gbp|chf|cad|aud|jpy|sek|nok|dkk|pln|[$€£])',
  '[-+]?\\d[\\d.,]*',
);
const CERTAIN = new RegExp(`^${CERTAIN_LABELS}(?::? ${QUALIFIER}){0,4}:?$`, 'iu');
/** These may also be a payee, such as the fuel stations called Total. */
const LIKELY = new RegExp(`^${any(TOTAL, 'summary', 'count', 'итого', '合計', '合计')}(?:[: (].*)?$`, 'iu');
const IS_DATE = new RegExp(`^${DATE}(?:[ T]\\d.*)?$`, 'iu');
const IS_FIGURE = /^[-+(]?\p{Sc}?\s?\d[\d.,' ]*\s?\p{Sc}?[-)]?$/u;
/** No label is longer. It also bounds the time of the patterns. */
const LABEL_CHARACTERS_MAX = 80;

/**
 * Returns what marks the row as a summary, for a message, or `undefined` if it may be a payment. `keyPositions`: the
 * cells that the idempotency key is made of.
 */
export function summaryOf(row: readonly string[], keyPositions: readonly number[]): string | undefined {
  const cells = row.map(plain);
  const isLabel = (cell: string): boolean => cell.length <= LABEL_CHARACTERS_MAX && (CERTAIN.test(cell) || LIKELY.test(cell));
  const keyCells = keyPositions.map((position) => cells[position] ?? '');
  const [id = ''] = keyCells;
  if (keyCells.length === 1 && id !== '' && !isLabel(id) && !IS_DATE.test(id)) return undefined;

  const filled = cells.filter((cell) => cell !== '');
  const isSparse = filled.length * 2 <= cells.length;
  const hasDate = filled.some((cell) => IS_DATE.test(cell));
  const label = filled.find(isLabel);
  if (label === undefined)
    return !hasDate && keyCells.includes('') && filled.every((cell) => IS_FIGURE.test(cell)) ? 'figures only' : undefined;
  const isLeading = label === filled[0] || filled.length < cells.length;
  return CERTAIN.test(label) || (isLeading && !hasDate) || (isSparse && label === filled[0]) ? `'${label}'` : undefined;
}

/** Without decoration such as `*** Total ***`, and with single spaces. */
function plain(cell: string): string {
  const text = cell.length > LABEL_CHARACTERS_MAX * 2 ? cell : cell.replace(/^[\s*=#_]+|^-+ |[\s*=#_]+$| -+$/g, '').replace(/\s+/g, ' ');
  return text.trim();
}
