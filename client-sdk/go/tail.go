// Follows the log as server-sent events.

package ledgerline

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"iter"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// TailParams selects the transactions of a tail. Without After, From or Since, it starts at the beginning of the log.
// A nil slice selects everything, and an empty one is an error.
type TailParams struct {
	After           string            `query:"after"` // The Place of a tail or a transaction.
	From            int64             `query:"from"`  // The first offset.
	Since           time.Time         `query:"since"`
	Types           []string          `query:"type"`
	Headers         []int64           `query:"header"`
	LockPrefixes    []string          `query:"lockPrefix"`
	Accounts        []string          `query:"account"`
	AccountPrefixes []string          `query:"accountPrefix"`
	Callers         []string          `query:"caller"`
	Tags            map[string]string `query:"tag"`
	Declined        bool              `query:"declined"` // Lets declines match by their attempted leg and tags.
	Assets          bool              `query:"assets"`   // Adds Assets to each account transaction.

	// OnRetry receives each failure that the tail retries. Log it, or an outage is indistinguishable from an idle log.
	OnRetry func(error)
}

// Tail follows the log. Only one goroutine can iterate over it at a time.
type Tail struct {
	client  *Client
	call    call
	onRetry func(error)
	place   atomic.Value
	offset  int64 // Of the last transaction yielded.
}

// Tail returns a tail of this partition. It connects when iteration starts.
func (c *Client) Tail(params *TailParams) *Tail {
	params = cmp.Or(params, &TailParams{})
	t := &Tail{client: c, call: get("/v1/log/events", c.query(params)), onRetry: params.OnRetry}
	t.place.Store(params.After)
	return t
}

// Place returns the position after the last transaction that was yielded or filtered out. Store it once that
// transaction is processed, and pass it as After to resume.
func (t *Tail) Place() string { return t.place.Load().(string) }

// All yields each transaction after Place once, in order, and reconnects without a deadline. It stops with an error
// when ctx ends, or after a final problem such as FORBIDDEN, COMPACTED, OTHER_HISTORY or WRONG_CLUSTER.
func (t *Tail) All(ctx context.Context) iter.Seq2[*Transaction, error] {
	return func(yield func(*Transaction, error) bool) {
		ctx, release := t.client.untilClosed(ctx)
		defer release()
		r := t.client.newRetrier()
		failure := r.run(ctx, func() *Error {
			failure := t.stream(ctx, r, yield)
			if failure == nil {
				return nil
			}
			if failure.Code == "FORBIDDEN" || failure.Code == "COMPACTED" || failure.Code == "OTHER_HISTORY" {
				failure.Retryable = false
			}
			if failure.Retryable && t.onRetry != nil && ctx.Err() == nil {
				t.onRetry(failure)
			}
			return failure
		})
		if failure != nil {
			yield(nil, t.client.callError(t.call, failure))
		}
	}
}

// stream reads one connection. It returns nil only if the caller stops iterating.
func (t *Tail) stream(ctx context.Context, r *retrier, yield func(*Transaction, error) bool) *Error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	timer := time.AfterFunc(r.silence, func() { cancel(errors.New("the event stream timed out")) })
	defer timer.Stop()
	response, failure := r.send(ctx, t.call)
	if failure != nil {
		return failure
	}
	defer response.Body.Close()
	if !strings.HasPrefix(response.Header.Get("Content-Type"), "text/event-stream") {
		return foreign(http.StatusOK)
	}
	r.record(ctx, nil)
	lines := bufio.NewScanner(timedReader{response.Body, timer, r.silence})
	lines.Buffer(nil, maxResponseBytes)
	for {
		event, err := readEvent(lines)
		if err = cmp.Or(context.Cause(ctx), err); err != nil {
			return transient(err)
		}
		r.retryAfter = max(r.retryAfter, event.retry)
		var transaction *Transaction
		switch {
		case event.name == "problem":
			if problem := decode(event.data, (*Problem).isValid); problem != nil {
				return problem.toError(int(problem.Status))
			}
			return foreign(http.StatusOK)
		case event.name != "message":
			continue
		case event.data != nil:
			isValid := func(x *Transaction) bool { return x.Partition == t.client.partition && x.Offset > 0 }
			if transaction = decode(event.data, isValid); transaction == nil {
				return foreign(http.StatusOK)
			}
		}
		if event.id != "" {
			t.call.lastEventID = event.id
			t.place.Store(event.id)
			r.hasConnected = true
			r.backoff, r.unauthorized, r.last, r.hasMoved = 0, 0, nil, false
		}
		// A transaction without an id is sent again after a reconnection.
		if transaction != nil && transaction.Offset > t.offset {
			if t.offset = transaction.Offset; !yield(transaction, nil) {
				return nil
			}
		}
	}
}

type event struct {
	name, id string
	data     []byte
	retry    time.Duration
}

// readEvent reads up to a blank line. It discards an unfinished event.
func readEvent(lines *bufio.Scanner) (event, error) {
	e := event{name: "message"}
	for len(e.data) <= maxResponseBytes && lines.Scan() {
		if len(lines.Bytes()) == 0 {
			return e, nil
		}
		field, value, _ := bytes.Cut(lines.Bytes(), []byte(":"))
		value = bytes.TrimPrefix(value, []byte(" "))
		switch string(field) {
		case "event":
			e.name = string(value)
		case "id":
			e.id = string(value)
		case "data":
			e.data = append(append(e.data, value...), '\n')
		case "retry":
			if ms, err := strconv.ParseUint(string(value), 10, 32); err == nil {
				e.retry = time.Duration(ms) * time.Millisecond
			}
		}
	}
	return event{}, cmp.Or(lines.Err(), errors.New("the event stream ended"))
}

// timedReader runs its timer only during a read, so a slow caller does not count as a silent gateway.
type timedReader struct {
	reader  io.Reader
	timer   *time.Timer
	timeout time.Duration
}

func (r timedReader) Read(p []byte) (int, error) {
	r.timer.Reset(r.timeout)
	defer r.timer.Stop()
	return r.reader.Read(p)
}
