// Sends requests, and retries them across gateways.

package ledgerline

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

const (
	minBackoff       = 50 * time.Millisecond
	maxBackoff       = 2 * time.Second
	maxResponseBytes = 256 << 20 // Bounds the memory for an endless body or event.
)

// call is a request. Its body is serialized once, so all attempts are identical.
type call struct {
	method, path string
	query        url.Values
	key          string
	body         []byte
	nextBody     func() []byte // If set, it returns the body of each attempt.
	lastEventID  string
	onFile       func([]byte) // If set, it receives a response that is an attachment.
}

// retrier holds the retry state of one call or tail.
type retrier struct {
	*backend
	gateway      int
	sentAt       time.Time // Set while an attempt waits for its gateway.
	hasMoved     bool
	backoff      time.Duration
	retryAfter   time.Duration
	unauthorized int
	untrusted    map[int]bool // The gateways whose certificate failed verification at their last attempt.
	hasConnected bool         // A tail that has connected must outlast a rotation of certificates.
	last         *Error
}

func (b *backend) newRetrier() *retrier { return &retrier{backend: b, gateway: b.gateways.first()} }

// run repeats attempt until it succeeds, its failure is final, or ctx ends.
func (r *retrier) run(ctx context.Context, attempt func() *Error) *Error {
	for ctx.Err() == nil {
		r.retryAfter = 0
		failure := attempt()
		r.checkTrust(failure)
		r.record(ctx, failure)
		if failure == nil || !failure.Retryable {
			return failure
		}
		if r.last == nil || ctx.Err() == nil {
			r.last = failure
		}
		if failure.status == http.StatusUnauthorized {
			if r.unauthorized++; r.unauthorized > len(r.urls) {
				failure.Code, failure.Retryable = cmp.Or(failure.Code, "UNAUTHENTICATED"), false
				return failure
			}
		}
		r.backoff = min(max(2*r.backoff, minBackoff), maxBackoff)
		select {
		case <-ctx.Done():
		case <-time.After(max(r.retryAfter, r.backoff/2+rand.N(r.backoff/2))):
		}
	}
	return r.interrupted(ctx.Err())
}

// checkTrust makes a failed verification final once every gateway has had one.
func (r *retrier) checkTrust(failure *Error) {
	switch {
	case failure == nil || r.hasConnected || !errors.As(failure, new(*tls.CertificateVerificationError)):
		delete(r.untrusted, r.gateway)
	case r.untrusted == nil:
		r.untrusted = map[int]bool{r.gateway: true}
	case len(r.untrusted) < len(r.urls):
		r.untrusted[r.gateway] = true
	default:
		failure.Code, failure.Retryable = "UNAUTHENTICATED", false
		failure.Hint = "no gateway has a trusted certificate, so check the CA and the URLs"
	}
}

// record reports the result of an attempt to the choice of gateways, and selects the gateway for a retry.
func (r *retrier) record(ctx context.Context, failure *Error) {
	// The failure of an open stream counts as the longest wait, because sentAt is zero.
	wait, isWaiting := time.Since(r.sentAt), !r.sentAt.IsZero()
	r.sentAt = time.Time{}
	switch {
	case failure == nil || !failure.Retryable || failure.status == http.StatusTooManyRequests:
		r.gateways.recordResponse(r.gateway, wait)
	case ctx.Err() == nil:
		r.gateway = r.gateways.recordFailure(r.gateway, wait, !r.hasMoved)
		r.hasMoved = true
	case isWaiting: // An open stream does not count, because the log may be idle.
		r.gateways.recordAbandoned(r.gateway, wait)
	}
}

func (r *retrier) interrupted(cause error) *Error {
	e := transient(cause)
	e.Code, e.Hint = "ABORTED", "repeat the call"
	if r.lifetime.Err() != nil {
		e.Code, e.Message, e.Hint, e.Retryable = "CLOSED", "the client is closed", "use a new client", false
	} else if cause == context.DeadlineExceeded {
		e.Code = "DEADLINE"
	}
	if r.last != nil {
		e.Message += "; last failure: " + r.last.summary()
		e.Problem, e.cause = r.last.Problem, errors.Join(cause, r.last)
	}
	return e
}

// send makes one attempt. It returns a response only if the status is 200.
func (r *retrier) send(ctx context.Context, call call) (*http.Response, *Error) {
	target := r.urls[r.gateway] + call.path
	if len(call.query) > 0 {
		// In a key, the gateway would also read + as a plus sign.
		target += "?" + strings.ReplaceAll(call.query.Encode(), "+", "%20")
	}
	request, err := http.NewRequestWithContext(ctx, call.method, target, bytes.NewReader(call.body))
	if err = cmp.Or(err, checkQuery(call.query)); err != nil {
		return nil, invalid(err, "correct the arguments")
	}
	token, err := r.token(ctx)
	if err != nil {
		return nil, transient(fmt.Errorf("loading the token: %w", err))
	}
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	if call.body != nil {
		request.Header.Set("Content-Type", "application/json")
	}
	if call.key != "" {
		request.Header.Set("Idempotency-Key", call.key)
	}
	if call.lastEventID != "" {
		request.Header.Set("Last-Event-ID", call.lastEventID)
	}
	r.sentAt = time.Now()
	response, err := r.http.Do(request)
	if err != nil {
		return nil, transient(err)
	}
	r.retryAfter = parseRetryAfter(response.Header.Get("Retry-After"))
	if response.StatusCode == http.StatusOK {
		return response, nil
	}
	body, failure := readBody(response)
	if failure != nil {
		return nil, failure
	}
	if token != "" && decode(body, (*Problem).isValid) == nil { // A proxy's error page can echo the headers.
		body = bytes.ReplaceAll(body, []byte(token), []byte("[token]"))
	}
	return nil, responseError(response.StatusCode, body)
}

func readBody(response *http.Response) ([]byte, *Error) {
	defer response.Body.Close()
	body, err := io.ReadAll(io.LimitReader(response.Body, maxResponseBytes+1))
	if len(body) > maxResponseBytes {
		err = fmt.Errorf("the response exceeds %d bytes", maxResponseBytes)
	}
	if err != nil {
		return nil, transient(err)
	}
	return body, nil
}

func parseRetryAfter(header string) time.Duration {
	if header == "" {
		return 0
	}
	if seconds, err := strconv.ParseUint(header, 10, 32); err == nil {
		return time.Duration(seconds) * time.Second
	}
	if date, err := http.ParseTime(header); err == nil {
		return time.Until(date)
	}
	return 0
}

// do retries a call within the deadline. It passes the body of each 200 response to accept.
func (b *backend) do(ctx context.Context, call call, accept func(body []byte) *Error) *Error {
	ctx, release := b.untilClosed(ctx)
	defer release()
	ctx, cancel := context.WithTimeout(ctx, b.config.Deadline)
	defer cancel()
	r := b.newRetrier()
	return r.run(ctx, func() *Error {
		ctx, cancel := context.WithTimeout(ctx, b.config.AttemptTimeout)
		defer cancel()
		if call.nextBody != nil {
			call.body = call.nextBody()
		}
		response, failure := r.send(ctx, call)
		if failure != nil {
			return failure
		}
		body, failure := readBody(response)
		if failure != nil {
			return failure
		}
		if call.onFile != nil && strings.HasPrefix(response.Header.Get("Content-Disposition"), "attachment") {
			call.onFile(body)
			return nil
		}
		return accept(body)
	})
}

// fetch retries a call until its response is a valid T. A proxy can send a 200 of its own.
// The value is nil if call.onFile received the response.
func fetch[T any](ctx context.Context, c *Client, call call, isValid func(*T) bool) (*T, error) {
	var value *T
	failure := c.do(ctx, call, func(body []byte) *Error {
		if value = decode(body, isValid); value == nil {
			return foreign(http.StatusOK)
		}
		return nil
	})
	if failure != nil {
		return nil, c.callError(call, failure)
	}
	return value, nil
}

func (c *Client) callError(call call, failure *Error) *Error {
	if call.method != http.MethodGet {
		return c.writeError(call.key, failure)
	}
	failure.Partition = c.partition
	return failure
}
