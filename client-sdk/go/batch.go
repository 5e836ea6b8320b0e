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

// TransferMany commits any number of transfers in order, but not atomically, and returns a result for each.
//
// It sends one batch at a time. If a transfer stays unsettled, later batches are not sent, and fail with
// [ErrUnsettled]. If a transfer has an invalid key or cannot be encoded, nothing is sent.
func (c *Client) TransferMany(ctx context.Context, transfers []BatchTransfer) []TransferResult {
	results := make([]TransferResult, len(transfers))
	encoded := make([][]byte, len(transfers))
	var unsettled *Error
	for i, transfer := range transfers {
		c.keyWarnings.inspect(transfer.Key)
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
	Results []struct {
		OK      bool     `json:"ok"`
		Receipt *Receipt `json:"receipt"`
		Error   *Problem `json:"error"`
	} `json:"results"`
}

func (c *Client) isResponseTo(transfers []BatchTransfer, response *batchResponse) bool {
	if len(response.Results) != len(transfers) {
		return false
	}
	for i, item := range response.Results {
		if (item.OK && !c.isReceiptOf(transfers[i].Key, item.Receipt)) || (!item.OK && !item.Error.isValid()) {
			return false
		}
	}
	return true
}

// sendBatch fills in results, and returns the error of the first unsettled transfer.
func (c *Client) sendBatch(ctx context.Context, transfers []BatchTransfer, encoded [][]byte, results []TransferResult) *Error {
	call := call{method: http.MethodPost, path: "/v1/transfer-batches", query: c.query(nil)}
	call.body = fmt.Appendf(nil, `{"transfers":[%s]}`, bytes.Join(encoded, []byte(",")))
	failures := make([]*Error, len(transfers))
	last := c.do(ctx, call, func(body []byte) (next *Error) {
		response := decode(body, func(r *batchResponse) bool { return c.isResponseTo(transfers, r) })
		if response == nil {
			return foreign(http.StatusOK)
		}
		var wrongCluster *Error
		for i, item := range response.Results {
			var failure *Error
			if !item.OK {
				if failure = item.Error.toError(int(item.Error.Status)); failure.Code == "WRONG_CLUSTER" {
					wrongCluster = failure
				}
			}
			switch {
			case results[i] != TransferResult{}: // An earlier attempt settled it.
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
