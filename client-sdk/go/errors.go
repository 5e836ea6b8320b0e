// Errors, and the classification of failed responses.

package ledgerline

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
)

// The kinds of an [Error], for use with [errors.Is].
var (
	// ErrDeclined means that no money moved, and the key is consumed. A new attempt needs a new key and Replaces.
	ErrDeclined = errors.New("declined")
	// ErrVoided means that nothing can commit under the key. A new attempt needs a new key and Replaces.
	ErrVoided = errors.New("voided")
	// ErrKeyReused means that the transaction at Offset has the key. It may be this payment, or even an earlier
	// attempt of this call.
	ErrKeyReused = errors.New("key reused")
	// ErrAlreadyPaid means that the earlier attempt PaidKey has paid, so this one was not sent.
	ErrAlreadyPaid = errors.New("already paid")
	// ErrUnsettled means that the write may have committed, or may still commit. Repeat it with the same key, or call
	// [Client.ResolveError].
	ErrUnsettled = errors.New("outcome unknown")
	// ErrNotFound means that the subject of a read does not exist.
	ErrNotFound = errors.New("not found")
)

var errNoKey = errors.New("an idempotency key is required")

// AllPartitions is the Partition in the error of a [Client.Resolve] that covered all partitions.
const AllPartitions = -1

const maxExcerptBytes = 200

// Error describes a failed call. Use [errors.As] to obtain it. A copy through encoding/json lacks only the cause.
type Error struct {
	Key       string // The idempotency key of a write.
	Partition int
	Code      string // The gateway's code, or the client's INVALID, UNAUTHENTICATED, DEADLINE, ABORTED or CLOSED.
	Message   string
	Hint      string   // The next step.
	Reason    string   // The reason for a decline, such as "INSUFFICIENT_FUNDS".
	Offset    int64    // With ErrKeyReused, the transaction that has the key.
	Retryable bool     // Whether the same call can succeed later without a correction.
	Problem   *Problem // The gateway's problem document, or nil.
	Kind      string   // The text of the kind that [errors.Is] matches, or empty.
	PaidKey   string   // With ErrAlreadyPaid, the key in Replaces that has paid. Use it for refunds and captures.

	// With OTHER_HISTORY, the last offset that the restored log shares with the cluster of the cursor. It can be 0,
	// and is nil if that cluster is unknown.
	RestoredOffset *int64

	cause  error
	status int
}

func (e *Error) Error() string {
	text := "ledgerline: "
	if e.Key != "" {
		text += fmt.Sprintf("key %q: ", e.Key)
	}
	// The hint of such a refusal says whether to keep the key, which may itself be the mistake.
	isRefused := e.Code == "INVALID" && e.Problem != nil && e.Problem.Outcome == "unknown"
	if e.Is(ErrUnsettled) && e.Key != "" && !isRefused {
		text += "outcome unknown, keep the same key: "
	} else if e.Is(ErrUnsettled) && e.cause != errNoKey {
		text += "outcome unknown: "
	}
	text += e.summary()
	if e.Hint != "" {
		text += " (" + e.Hint + ")"
	}
	return text
}

func (e *Error) summary() string { return strings.TrimPrefix(e.Code+": "+e.Message, ": ") }

// Is reports whether target is the kind of e.
func (e *Error) Is(target error) bool {
	switch target {
	case ErrDeclined, ErrVoided, ErrKeyReused, ErrAlreadyPaid, ErrUnsettled, ErrNotFound:
		return e.Kind == target.Error()
	}
	return false
}

// Unwrap returns the cause. After a deadline or cancellation, it wraps both the context's error and the last failure.
func (e *Error) Unwrap() error { return e.cause }

func (e *Error) isSettled() bool {
	return e.Is(ErrDeclined) || e.Is(ErrVoided) || e.Is(ErrKeyReused) || e.Is(ErrAlreadyPaid)
}

func invalid(cause error, hint string) *Error {
	return &Error{Code: "INVALID", Message: cause.Error(), Hint: hint, cause: cause}
}

func transient(cause error) *Error {
	return &Error{Message: cause.Error(), Retryable: true, cause: cause}
}

// foreign describes a response that the gateway did not produce, such as a proxy's error page.
func foreign(status int) *Error {
	message := fmt.Sprintf("an HTTP %d response that is not the gateway's response to this request", status)
	return &Error{Message: message, Retryable: true, status: status}
}

func responseError(status int, body []byte) *Error {
	problem := decode(body, (*Problem).isValid)
	if problem == nil || status < http.StatusBadRequest {
		e := foreign(status)
		if excerpt := strings.TrimSpace(string(body[:min(len(body), maxExcerptBytes)])); excerpt != "" {
			e.Message += fmt.Sprintf(": %q", excerpt)
		}
		return e
	}
	return problem.toError(status)
}

func (p *Problem) isValid() bool {
	return p != nil && p.Code != "" && p.Type == "urn:ledgerline:error:"+p.Code
}

func (p *Problem) toError(status int) *Error {
	e := &Error{Code: p.Code, Message: p.Detail, Hint: p.Hint, Reason: p.Reason, Offset: p.Offset, Problem: p}
	e.status, e.RestoredOffset = status, p.RestoredOffset
	switch {
	case p.Code == "DECLINED":
		e.Kind = ErrDeclined.Error()
	case p.Code == "VOID":
		e.Kind = ErrVoided.Error()
	case p.Code == "KEY_REUSED":
		e.Kind = ErrKeyReused.Error()
	case p.Code == "ALREADY_PAID":
		e.Kind, e.PaidKey = ErrAlreadyPaid.Error(), p.PaidKey
	case p.Code == "WRONG_CLUSTER":
	// A retry on another gateway could hide that the cluster was restored.
	case status == http.StatusUnauthorized, status == http.StatusRequestTimeout, status == http.StatusTooManyRequests,
		status >= http.StatusInternalServerError:
		e.Retryable = true
	case p.Code == "NOT_FOUND" && !strings.HasPrefix(p.Detail, "there is no route"):
		e.Kind = ErrNotFound.Error()
	}
	return e
}

// writeError returns the error of a write. Even a 4xx to the first attempt can follow a commit, because HTTP libraries
// and proxies repeat requests by themselves.
func (c *Client) writeError(key string, failure *Error) *Error {
	e := *failure
	e.Key, e.Partition = key, c.partition
	if !e.isSettled() {
		e.Kind = ErrUnsettled.Error()
	}
	return &e
}

// decode returns nil unless body is the JSON of a valid T.
func decode[T any](body []byte, isValid func(*T) bool) *T {
	value := new(T)
	if json.Unmarshal(body, value) != nil || !isValid(value) {
		return nil
	}
	return value
}
