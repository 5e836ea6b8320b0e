// Reads and paginated lists.

package ledgerline

import (
	"context"
	"encoding/json"
	"iter"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"time"
)

const pageSize = "1000" // The gateway's limit.

// GetParams selects a past balance.
type GetParams struct {
	AsOf            time.Time `query:"asOf"`            // Ignores transactions that were committed later.
	AsOfOffset      *int64    `query:"asOf"`            // Instead of AsOf.
	EffectiveBefore time.Time `query:"effectiveBefore"` // Counts only postings with an earlier value date.
}

// ListParams selects accounts by the prefix of their ids. The other fields are those of [GetParams].
type ListParams struct {
	Prefix          string    `query:"prefix"`
	AsOf            time.Time `query:"asOf"`
	AsOfOffset      *int64    `query:"asOf"`
	EffectiveBefore time.Time `query:"effectiveBefore"`
}

// StatementParams selects the lines of a statement.
type StatementParams struct {
	Since       time.Time `query:"since"` // Inclusive.
	SinceOffset *int64    `query:"since"` // Instead of Since.
	Until       time.Time `query:"until"` // Exclusive.
	UntilOffset *int64    `query:"until"` // Instead of Until.
	By          string    `query:"by"`    // "effectiveAt" selects and orders by value date.
	NewestFirst bool      `query:"newestFirst"`
	After       string    `query:"cursor"`   // Continues after the line with this Cursor.
	WithData    bool      `query:"withData"` // Adds the data of the transaction to each line.
	PageSize    int       `query:"limit"`    // The most lines in one request. Default and maximum: 1,000.
}

// TransactionsParams selects payments by Tags or Hold.
type TransactionsParams struct {
	Tags        map[string]string `query:"tag"` // All must match.
	Hold        string            `query:"hold"`
	Since       time.Time         `query:"since"`    // Inclusive.
	SinceOffset *int64            `query:"since"`    // Instead of Since.
	Until       time.Time         `query:"until"`    // Exclusive.
	UntilOffset *int64            `query:"until"`    // Instead of Until.
	Declined    bool              `query:"declined"` // Includes declines.
	NewestFirst bool              `query:"newestFirst"`
	After       string            `query:"cursor"` // Continues after the transaction with this Cursor.
	PageSize    int               `query:"limit"`  // As in StatementParams.
}

// MovementsParams selects a period of value dates. The other fields are those of [ListParams].
type MovementsParams struct {
	Since      time.Time `query:"since"` // Inclusive.
	Until      time.Time `query:"until"` // Exclusive.
	Prefix     string    `query:"prefix"`
	AsOf       time.Time `query:"asOf"`
	AsOfOffset *int64    `query:"asOf"`
	PageSize   int       `query:"limit"` // As in StatementParams.
}

// Get returns an account, or [ErrNotFound]. As in all methods, params can be nil.
func (c *Client) Get(ctx context.Context, id string, params *GetParams) (*Account, error) {
	isValid := func(a *Account) bool { return a.ID == id && a.Balance.IsSet() }
	return fetch(ctx, c, c.read("/v1/accounts/-", c.idQuery(id, params)), isValid)
}

// GetHold returns a hold in any state, or [ErrNotFound].
func (c *Client) GetHold(ctx context.Context, id string) (*HoldDetails, error) {
	isValid := func(h *HoldDetails) bool { return h.ID == id && h.Amount.IsSet() }
	return fetch(ctx, c, c.read("/v1/holds/-", c.idQuery(id, nil)), isValid)
}

// Transaction returns the outcome of a key, in any partition unless [Client.Partition] has chosen one. [ErrNotFound]
// is not final, because a write can still be in flight.
func (c *Client) Transaction(ctx context.Context, key string) (*AccountTransaction, error) {
	isValid := func(t *AccountTransaction) bool { return t.Status != "" && t.Offset > 0 }
	return fetch(ctx, c, c.read("/v1/account-transactions/-", c.keyQuery(key)), isValid)
}

// Totals returns the sums of the selected accounts, by asset.
func (c *Client) Totals(ctx context.Context, params *ListParams) (*Totals, error) {
	return fetch(ctx, c, c.read("/v1/totals", c.query(params)), func(t *Totals) bool { return t.Assets != nil })
}

// GetState returns a value of the key-value state. With [ErrNotFound], the error's Offset can be passed as Seen.
func (c *Client) GetState(ctx context.Context, key string) (*StateEntry, error) {
	isValid := func(e *StateEntry) bool { return e.Key+string(e.KeyBytes) == key && e.Offset > 0 }
	return fetch(ctx, c, c.read("/v1/state/-", c.keyQuery(key)), isValid)
}

// List iterates over accounts. Like all lists, it holds one page in memory, and stops after yielding an error.
func (c *Client) List(ctx context.Context, params *ListParams) iter.Seq2[*Account, error] {
	return paginate[Account](ctx, c, "/v1/accounts", c.query(params))
}

// Holds iterates over the open holds of an account.
func (c *Client) Holds(ctx context.Context, id string) iter.Seq2[*Hold, error] {
	return paginate[Hold](ctx, c, "/v1/accounts/-/holds", c.idQuery(id, nil))
}

// Statement iterates over the posted legs of an account.
func (c *Client) Statement(ctx context.Context, id string, params *StatementParams) iter.Seq2[*StatementLine, error] {
	return paginate[StatementLine](ctx, c, "/v1/accounts/-/statement", c.idQuery(id, params))
}

// Transactions iterates over the selected payments.
func (c *Client) Transactions(ctx context.Context, params *TransactionsParams) iter.Seq2[*AccountTransaction, error] {
	return paginate[AccountTransaction](ctx, c, "/v1/account-transactions", c.query(params))
}

// Movements iterates over each account's opening balance, debits, credits and closing balance in a period.
func (c *Client) Movements(ctx context.Context, params *MovementsParams) iter.Seq2[*Movement, error] {
	return paginate[Movement](ctx, c, "/v1/movements", c.query(params))
}

func get(path string, query url.Values) call {
	return call{method: http.MethodGet, path: path, query: query}
}

// read names only a chosen partition. Without one, the gateway searches all for a key, and refuses a report that would
// leave one out.
func (c *Client) read(path string, query url.Values) call {
	if !c.isPartitionChosen {
		query.Del("partition")
	}
	return get(path, query)
}

type page[T any] struct {
	Items []*T            `json:"items"`
	Next  json.RawMessage `json:"next"` // Only null ends a list, so it must be distinguished from a missing field.
}

func paginate[T any](ctx context.Context, c *Client, path string, query url.Values) iter.Seq2[*T, error] {
	if !query.Has("limit") {
		query.Set("limit", pageSize)
	}
	return func(yield func(*T, error) bool) {
		query := maps.Clone(query)
		for {
			var next *string
			current, err := fetch(ctx, c, c.read(path, query), func(p *page[T]) bool {
				return p.Items != nil && !slices.Contains(p.Items, nil) && json.Unmarshal(p.Next, &next) == nil
			})
			if err != nil {
				yield(nil, err)
				return
			}
			for _, item := range current.Items {
				if !yield(item, nil) {
					return
				}
			}
			if next == nil {
				return
			}
			query.Set("cursor", *next)
		}
	}
}
