// Sends many transfers in batches.

package ledgerline

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"net/http"
)

const (
	maxBatchTransfers = 1000      // The gateway's limit.
	maxBatchBytes     = 1_000_000 // Below nginx's default limit for a body.
)

// TransferResult is what [Client.Transfer] would return for one transfer. Exactly one field is set.
type TransferResult struct {
	Receipt *Receipt
	Err     error
}

// TransferStatus is the outcome of one transfer, without its receipt. It has committed if Err is nil.
type TransferStatus struct {
	Key       string
	Offset    int64 // The position of the transaction in its partition, or 0 with an error.
	Duplicate bool  // An earlier attempt under the same key committed first.
	Err       error
}

// batchSender sends the batches of one call.
type batchSender struct {
	*Client
	omitsReceipts bool
}

// TransferMany commits any number of transfers in order, but not atomically, and returns a result for each.
//
// It sends one batch at a time. If a transfer stays unsettled, later batches are not sent, and fail with
// [ErrUnsettled]. If a transfer has an invalid key or cannot be encoded, nothing is sent.
func (c *Client) TransferMany(ctx context.Context, transfers []BatchTransfer) []TransferResult {
	return (&batchSender{Client: c}).sendAll(ctx, transfers)
}

// TransferManyWithoutReceipts is like [Client.TransferMany], but faster, because it returns no legs or balances.
func (c *Client) TransferManyWithoutReceipts(ctx context.Context, transfers []BatchTransfer) []TransferStatus {
	statuses := make([]TransferStatus, len(transfers))
	for i, result := range (&batchSender{Client: c, omitsReceipts: true}).sendAll(ctx, transfers) {
		statuses[i] = TransferStatus{Key: transfers[i].Key, Err: result.Err}
		if result.Err == nil {
			statuses[i].Offset, statuses[i].Duplicate = result.Receipt.Offset, result.Receipt.Duplicate
		}
	}
	return statuses
}

func (c *batchSender) sendAll(ctx context.Context, transfers []BatchTransfer) []TransferResult {
	results := make([]TransferResult, len(transfers))
	encoded := make([][]byte, len(transfers))
	var unsettled *Error
	for i, transfer := range transfers {
		var failure *Error
		if encoded[i], failure = encodeWrite(transfer.Key, transfer); failure != nil {
			unsettled = c.writeError(transfer.Key, failure)
			results[i].Err = unsettled
		}
	}
	for start := 0; start < len(transfers) && unsettled == nil; {
		end := start + batchLength(encoded[start:])
		unsettled = c.sendBatch(ctx, transfers[start:end], encoded[start:end], results[start:end])
		start = end
	}
	for i, result := range results {
		if result == (TransferResult{}) {
			results[i].Err = c.writeError(transfers[i].Key, notSent(unsettled))
		}
	}
	return results
}

func notSent(cause *Error) *Error {
	message := fmt.Sprintf("not sent, because the transfer %q is unsettled", cause.Key)
	return &Error{Code: cause.Code, Message: message, Hint: "settle that first", Retryable: cause.Retryable, cause: cause}
}

func batchLength(encoded [][]byte) int {
	size := 0
	for i, item := range encoded {
		if size += len(item); i == maxBatchTransfers || (i > 0 && size > maxBatchBytes) {
			return i
		}
	}
	return len(encoded)
}

type batchResponse struct {
	Partition int `json:"partition"`
	Results   []struct {
		OK        bool     `json:"ok"`
		Receipt   *Receipt `json:"receipt"`
		Error     *Problem `json:"error"`
		Key       string   `json:"key"`
		Offset    int64    `json:"offset"`
		Duplicate bool     `json:"duplicate"`
	} `json:"results"`
}

// decodeResponse returns nil for a foreign response. A result without a receipt gets a partial one.
func (c *batchSender) decodeResponse(keys []string, body []byte) *batchResponse {
	return decode(body, func(r *batchResponse) bool {
		if c.omitsReceipts {
			for i := range r.Results {
				item := &r.Results[i]
				item.Receipt = &Receipt{Partition: r.Partition, Key: Key{Name: item.Key}, Offset: item.Offset, Duplicate: item.Duplicate}
			}
		}
		return c.isResponseTo(keys, r)
	})
}

func (c *Client) isResponseTo(keys []string, response *batchResponse) bool {
	if len(response.Results) != len(keys) {
		return false
	}
	for i, item := range response.Results {
		if item.Key != "" && item.Key != keys[i] {
			return false
		}
		if (item.OK && !c.isReceiptOf(keys[i], item.Receipt)) || (!item.OK && !item.Error.isValid()) {
			return false
		}
	}
	return true
}

// postBatch retries a batch within one deadline. items returns the transfers of the next attempt.
func (c *batchSender) postBatch(ctx context.Context, items func() []byte, accept func(body []byte) *Error) *Error {
	ctx, cancel := context.WithTimeout(ctx, c.config.Deadline)
	defer cancel()
	call := call{method: http.MethodPost, path: "/v1/transfer-batches", query: c.query(nil)}
	options := ""
	if c.omitsReceipts {
		options = `,"receipts":false`
	}
	call.nextBody = func() []byte { return fmt.Appendf(nil, `{"transfers":[%s]%s}`, items(), options) }
	return c.do(ctx, call, accept)
}

// withoutResult returns the items whose result is not set, in order.
func withoutResult[T any](items []T, results []TransferResult) []T {
	rest := make([]T, 0, len(items))
	for i, result := range results {
		if result == (TransferResult{}) {
			rest = append(rest, items[i])
		}
	}
	return rest
}

// sendBatch fills in results, and returns the error of the first unsettled transfer.
// Each attempt sends only the unsettled transfers, because duplicates count against a node's rate limit.
func (c *batchSender) sendBatch(ctx context.Context, transfers []BatchTransfer, encoded [][]byte, results []TransferResult) *Error {
	failures := make([]*Error, len(transfers))
	keys, indexes := make([]string, len(transfers)), make([]int, len(transfers))
	for i := range transfers {
		keys[i], indexes[i] = transfers[i].Key, i
	}
	items := func() []byte { return bytes.Join(withoutResult(encoded, results), []byte(",")) }
	last := c.postBatch(ctx, items, func(body []byte) (next *Error) {
		response := c.decodeResponse(withoutResult(keys, results), body)
		if response == nil {
			return foreign(http.StatusOK)
		}
		var wrongCluster *Error
		for at, i := range withoutResult(indexes, results) {
			item := response.Results[at]
			var failure *Error
			if !item.OK {
				if failure = item.Error.toError(int(item.Error.Status)); failure.Code == "WRONG_CLUSTER" {
					wrongCluster = failure
				}
			}
			switch {
			case item.OK:
				results[i].Receipt = item.Receipt
			case failure.isSettled():
				results[i].Err = c.writeError(transfers[i].Key, failure)
			case failure.Retryable:
				failures[i], next = nil, cmp.Or(next, failure)
			default:
				failures[i] = failure
			}
		}
		return cmp.Or(wrongCluster, next)
	})
	var first *Error
	for i, result := range results {
		if result == (TransferResult{}) {
			failure := c.writeError(transfers[i].Key, cmp.Or(failures[i], last))
			failure.Kind = ErrUnsettled.Error() // An error of the whole request settles none of its keys.
			results[i].Err, first = failure, cmp.Or(first, failure)
		}
	}
	return first
}
