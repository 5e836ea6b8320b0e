// The methods that write one transaction.

package ledgerline

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"
)

const maxKeyLength = 64

// Open opens accounts atomically. It needs no key: an account with the same asset and limits is left as it is.
func (c *Client) Open(ctx context.Context, accounts ...NewAccount) (*Receipt, error) {
	body, err := json.Marshal(append([]NewAccount{}, accounts...))
	if err != nil {
		return nil, c.writeError("", invalid(err, "correct the account"))
	}
	call := call{method: http.MethodPost, path: "/v1/accounts", query: c.query(nil), body: body}
	return fetch(ctx, c, call, func(r *Receipt) bool { return r.Partition == c.partition && r.Offset > 0 })
}

// Update changes the limits, budget, status or metadata of the account with the given id.
func (c *Client) Update(ctx context.Context, key, id string, update Update) (*Receipt, error) {
	return c.write(ctx, call{method: http.MethodPatch, path: "/v1/accounts/-", query: c.idQuery(id, nil), key: key}, update)
}

// Transfer moves money.
func (c *Client) Transfer(ctx context.Context, key string, transfer Transfer) (*Receipt, error) {
	return c.post(ctx, "/v1/transfers", key, transfer)
}

// Hold reserves an amount until it is captured, is released or expires.
func (c *Client) Hold(ctx context.Context, key string, hold NewHold) (*Receipt, error) {
	return c.post(ctx, "/v1/holds", key, hold)
}

// Adjust changes the amount or the expiry time of an open hold.
func (c *Client) Adjust(ctx context.Context, key string, adjustment Adjustment) (*Receipt, error) {
	return c.post(ctx, "/v1/adjustments", key, adjustment)
}

// Capture posts Amount, or the whole hold if that field is nil.
func (c *Client) Capture(ctx context.Context, key string, capture Capture) (*Receipt, error) {
	return c.post(ctx, "/v1/captures", key, capture)
}

// Release ends a hold, and frees its remaining amount.
func (c *Client) Release(ctx context.Context, key string, release Release) (*Receipt, error) {
	return c.post(ctx, "/v1/releases", key, release)
}

// Reverse refunds all or part of an earlier transaction, or undoes a refund. For a part, set Amount with PartOf, or
// Amounts. Without either, it returns all that is left.
func (c *Client) Reverse(ctx context.Context, key string, reversal Reversal) (*Receipt, error) {
	return c.post(ctx, "/v1/reversals", key, reversal)
}

// Submit commits account operations atomically with data or deltas.
func (c *Client) Submit(ctx context.Context, key string, transaction NewTransaction) (*Receipt, error) {
	return c.post(ctx, "/v1/transactions", key, transaction)
}

// Resolve returns the final outcome of a key, in all partitions unless [Client.Partition] has chosen one. If nothing
// has committed under the key, it voids it. A decline has the Kind "void", and its reason is in Declined. The key can
// contain any bytes.
func (c *Client) Resolve(ctx context.Context, key string) (*KeyResolution, error) {
	call := call{method: http.MethodPost, path: "/v1/keys/-/resolve", query: c.keyQuery(key), body: []byte("{}")}
	if !c.isPartitionChosen {
		call.query.Del("partition")
	}
	result, err := fetch(ctx, c, call, func(r *KeyResolution) bool { return r.Kind == "committed" || r.Kind == "void" })
	var failure *Error
	if errors.As(err, &failure) {
		failure.Key = key
		if !c.isPartitionChosen {
			failure.Partition = AllPartitions
		}
	}
	return result, err
}

// ResolveError is like [Client.Resolve], but takes the key and the partition from the error of one write.
func (c *Client) ResolveError(ctx context.Context, err error) (*KeyResolution, error) {
	var failure *Error
	// Unlike errors.As, this does not pick one of several joined errors.
	for ; err != nil; err = errors.Unwrap(err) {
		var isOwn bool
		if failure, isOwn = err.(*Error); isOwn {
			break
		}
	}
	// encoding/json replaces invalid UTF-8 with U+FFFD. Resolving the altered key would report a payment as void.
	if failure == nil || failure.Key == "" || failure.Partition == 0 || strings.Contains(failure.Key, "\ufffd") {
		cause := errors.New("the error does not identify a key and a partition")
		return nil, c.writeError("", invalid(cause, "repeat the call, or resolve its key in its partition"))
	}
	if failure.Partition == AllPartitions {
		return (&Client{backend: c.backend, partition: 1}).Resolve(ctx, failure.Key)
	}
	return c.Partition(failure.Partition).Resolve(ctx, failure.Key)
}

func (c *Client) post(ctx context.Context, path, key string, model json.Marshaler) (*Receipt, error) {
	return c.write(ctx, call{method: http.MethodPost, path: path, query: c.query(nil), key: key}, model)
}

func (c *Client) write(ctx context.Context, call call, model json.Marshaler) (*Receipt, error) {
	var failure *Error
	if call.body, failure = encodeWrite(call.key, model); failure != nil {
		return nil, c.writeError(call.key, failure)
	}
	return fetch(ctx, c, call, func(r *Receipt) bool { return c.isReceiptOf(call.key, r) })
}

func (c *Client) isReceiptOf(key string, r *Receipt) bool {
	return r != nil && r.Key.Name == key && r.Partition == c.partition && r.Offset > 0
}

func encodeWrite(key string, model json.Marshaler) ([]byte, *Error) {
	if failure := checkKey(key); failure != nil {
		return nil, failure
	}
	body, err := model.MarshalJSON()
	if err != nil {
		return nil, invalid(err, "correct the field")
	}
	return body, nil
}

// checkKey accepts only keys that every HTTP library, proxy and gateway passes on unchanged.
func checkKey(key string) *Error {
	if key == "" {
		return invalid(errNoKey, "derive it from the payment, as in order-17")
	}
	isQuoted := len(key) >= 2 && key[0] == '"' && key[len(key)-1] == '"'
	if len(key) > maxKeyLength || !isPrintable(key) || strings.TrimSpace(key) != key || isQuoted {
		return invalid(
			errors.New("a key must have 1 to 64 printable ASCII characters, without outer spaces or enclosing quotes"),
			"if another client has used this key, it may already be paid: resolve it before you choose a new key",
		)
	}
	return nil
}
