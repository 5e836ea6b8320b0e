// Recognizes the rows of a CSV statement that are not payments: totals, balances and row counts. It is a heuristic, so
// the import reports every such row, and `--summary-rows keep` turns it off.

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
const BALANCE_PREFIX = any(
  'opening|closing|beginning|starting|start|ending|end|initial|final|previous|prior|new|old|current|available|ledger|booked',
  'book|cleared|actual|interim',
  'account|statement|daily|end of day|running|alter|neuer|ancien|nouveau|ingående|utgående|inngående',
);
const BALANCE_SUFFIX = any(
  '(?:brought|carried) (?:forward|over|down)|forward|[bc]/?f(?:wd)?|[bc]/d',
  'do dia|contabile|disponibile|disponível',
  'ini[ct]ial[e]?|iniziale|finale?|anterior|atual|actual|pr[ée]c[ée]dent|d[ée]biteur|cr[ée]diteur|disponible|alt|neu|początkowe|końcowe',
);
const TOTAL_SUFFIX = any(
  'credits?|debits?|deposits?|withdrawals?|payments?|fees?|charges?|amounts?|transactions?|records?|rows|items|entries|balance|net|gross',
  '(?:money|paid) (?:in|out)|in|out|due|period|month|page|g[ée]n[ée]ral|geral|soll|haben|gutschriften|belastungen|cr[ée]dits?|d[ée]bits?',
);

/** Labels that are never a payee's name, except those in `ALSO_A_MEMO`. */
const CERTAIN_LABELS = any(
  `(?:${BALANCE_PREFIX} )*${BALANCE}(?: ${BALANCE_SUFFIX})*`,
  '(?:anfangs|end|schluss|eröffnungs|tages|abschluss|konto|begin|eind|start|slut)(?:saldo|bestand)|saldovortrag|übertrag',
  's a l d o|(?:входящий|исходящий) остаток|期[初末]余额|net (?:change|movement)|umsatzsumme|eindtotaal',
  '\\d+ (?:transactions|records|rows|entries|buchungen|umsätze)|(?:transactions|records|rows|entries)(?=: \\d)',
  '(?:brought|carried) forward|end of (?:statement|report|file)',
  `(?:account|grand|sub|sous|net|page|daily|monthly|period|statement|running)[ -]?${TOTAL}|zwischensumme|endsumme|gesamt(?:summe|betrag)|i alt|yhteensä`,
  `${TOTAL}(?: (?:of|des|der))?(?: (?:and|&|/)| ${TOTAL_SUFFIX})+`,
  `(?:(?:total )?(?:number|no\\.?|count) of ${TOTAL_SUFFIX}|(?:record|row|transaction) count|anzahl(?: (?:der )?(?:buchungen|umsätze))?)`,
);
/** What may follow a label: a period, a currency, a note in brackets, a figure. */
const QUALIFIER = any(
  '(?:as (?:of|at|on)|for|at|on|per|am|vom|zum|au|al|em) .*',
  DATE,
  `- (?:${DATE}|\\p{L}{3,9} (?:19|20)\\d{2})`,
  '\\(.*\\)',
  '(?:in )?(?:eur|usd|gbp|chf|cad|aud|jpy|sek|nok|dkk|pln|czk|huf|inr|cny|hkd|sgd|nzd|zar|brl|mxn|aed|[$€£])',
  '[-+]?\\d[\\d.,]*',
);
const CERTAIN = new RegExp(`^${CERTAIN_LABELS}(?::? ${QUALIFIER}){0,4}:?$`, 'iu');
/** These may also be a payee, such as the fuel stations called Total. */
const LIKELY = new RegExp(`^${any(TOTAL, 'summary', 'count', 'toplam', 'összesen', 'итого', '[合小総总][計计]')}(?:[: (].*)?$`, 'iu');
/**
 * Labels that can also be a payment's memo, such as "New Balance" (a shoe shop), "final balance" (of an invoice) or
 * "Übertrag" (an internal transfer). The other cells of the row determine which it is.
 */
const ALSO_A_MEMO = /^(?:(?:(?:new|final) )?balance|saldo|solde|übertrag)(?: \d+)?$/iu;
/** Matches the memo of a payment, such as "balance for March rent", unless it contains a date. */
const PURPOSE = new RegExp(`^(?:(?:final )?balance for|saldo (?:al|per)) (?!.*${DATE})`, 'iu');
const IS_DATE = new RegExp(`^${DATE}(?:[ T]\\d.*)?$`, 'iu');
const IS_FIGURE = /^[-+(]?\p{Sc}?\s?\d[\d.,' ]*\s?\p{Sc}?[-)]?$/u;
/** A cell of the row that some exports put below the header, such as `EUR`, `($)` or `-`. */
const IS_UNIT = /^[^\p{L}\p{N}]*(?:[A-Z]{3}[^\p{L}\p{N}]*)?$/u;
/** Maximum label length, which also bounds the running time of the patterns. */
const LABEL_CHARACTERS_MAX = 80;

export interface RowContext {
  /** The positions of the cells that form the idempotency key. */
  readonly keyPositions: readonly number[];
  /** The last dated payment before the row, which shows what each column holds. Empty if there is none. */
  readonly previous: readonly string[];
}

/** Returns the reason why the row is a summary, for use in a message, or `undefined` if it may be a payment. */
export function summaryOf(row: readonly string[], context: RowContext): string | undefined {
  const cells = row.map(plain);
  const isDated = hasDate(cells);
  const misplaced = isDated ? undefined : misplacedLabel(cells, context);
  if (misplaced !== undefined) return `'${misplaced}'`;

  const isLabel = (cell: string): boolean => cell.length <= LABEL_CHARACTERS_MAX && (CERTAIN.test(cell) || LIKELY.test(cell));
  const keyCells = context.keyPositions.map((position) => cells[position] ?? '');
  const [id = ''] = keyCells;
  if (keyCells.length === 1 && id !== '' && !isLabel(id) && !IS_DATE.test(id)) return undefined;

  const filled = cells.filter((cell) => cell !== '');
  if (keyCells.includes('') && filled.every((cell) => IS_UNIT.test(cell))) return 'units only';
  const isSparse = filled.length * 2 <= cells.length;
  const label = filled.find((cell) => isLabel(cell) && !(isDated && isMemo(cell, cells, context)));
  if (label === undefined)
    return !isDated && keyCells.includes('') && filled.every((cell) => IS_FIGURE.test(cell)) ? 'figures only' : undefined;
  const isLeading = label === filled[0] || filled.length < cells.length;
  return CERTAIN.test(label) || (isLeading && !isDated) || (isSparse && label === filled[0]) ? `'${label}'` : undefined;
}

/** Finds a label by position, so in any language: the only text in a row of numbers, in the date or id column. */
function misplacedLabel(cells: readonly string[], { keyPositions, previous }: RowContext): string | undefined {
  const [label, ...others] = cells.filter(isText);
  if (label === undefined || others.length > 0 || label.length > LABEL_CHARACTERS_MAX) return undefined;
  const position = cells.indexOf(label);
  const above = plain(previous[position] ?? '');
  if (/\d/.test(label) || !cells.some((cell) => IS_FIGURE.test(withoutCurrency(cell)))) return undefined;
  const idPosition = keyPositions.length === 1 ? keyPositions[0] : undefined;
  if (position === idPosition) return /\d/.test(above) ? label : undefined;
  const hasId = idPosition !== undefined && cells[idPosition] !== '';
  return !hasId && IS_DATE.test(above) && cells.slice(0, position).every((cell) => cell === '') ? label : undefined;
}

/**
 * Whether a label in a dated row is a payment's memo. A balance row has one amount and no other text. Cells that are
 * the same as in the previous payment, such as an account number, are ignored.
 */
function isMemo(label: string, cells: readonly string[], { previous }: RowContext): boolean {
  if (PURPOSE.test(label)) return true;
  if (!ALSO_A_MEMO.test(label)) return false;
  const own = cells.filter((cell, position) => cell !== label && !IS_DATE.test(cell) && cell !== plain(previous[position] ?? ''));
  const figures = own.filter((cell) => /[1-9]/.test(cell)).map(withoutCurrency);
  return own.some(isText) || new Set(figures).size > 1;
}

export function hasDate(cells: readonly string[]): boolean {
  return cells.some((cell) => IS_DATE.test(cell.trim()));
}

function isText(cell: string): boolean {
  return /\p{L}/u.test(withoutCurrency(cell));
}

function withoutCurrency(cell: string): string {
  return cell.replace(/^[A-Z]{3}(?: |$)| (?:[A-Z]{3}|[CD]R)$/, '');
}

/** Strips decoration such as `*** Total ***`, and collapses white space. */
function plain(cell: string): string {
  const text = cell.length > LABEL_CHARACTERS_MAX * 2 ? cell : cell.replace(/^[\s*=#_]+|^-+ |[\s*=#_]+$| -+$/g, '').replace(/\s+/g, ' ');
  return text.trim();
}
