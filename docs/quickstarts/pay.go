// Opens accounts, pays an invoice exactly once, handles a decline and reads a balance.
package main

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"
)

const (
	attemptsMax = 5
	timeout     = 15 * time.Second // Longer than the gateway's own deadline.
	delayMax    = 30 * time.Second
)

// ErrUnknown means that a write may have committed, or may still commit. Repeat it later with the same key.
var ErrUnknown = errors.New("outcome unknown")

// Problem is a request that the gateway rejected. Reason is set for a decline.
type Problem struct{ Code, Reason, Detail string }

func (p *Problem) Error() string { return p.Code + ": " + p.Detail }

// isFinal reports whether the problem applies to every attempt under the key.
func (p *Problem) isFinal() bool {
	return p.Code == "DECLINED" || p.Code == "VOID" || p.Code == "KEY_REUSED"
}

func unknown(cause error) error {
	return fmt.Errorf("%w (%v); repeat it with the same key", ErrUnknown, cause)
}

type Ledger struct {
	baseURL, token string
	client         *http.Client
}

func connect() (*Ledger, error) {
	transport := http.DefaultTransport.(*http.Transport).Clone()
	if file := os.Getenv("LEDGERLINE_TLS_CA"); file != "" {
		pem, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		roots := x509.NewCertPool()
		if !roots.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("%s contains no certificate", file)
		}
		transport.TLSClientConfig = &tls.Config{RootCAs: roots}
	}
	baseURL := strings.TrimRight(os.Getenv("LEDGERLINE_HTTP"), "/")
	if baseURL == "" {
		baseURL = "http://127.0.0.1:7400"
	}
	return &Ledger{baseURL, os.Getenv("LEDGERLINE_TOKEN"), &http.Client{Transport: transport, Timeout: timeout}}, nil
}

func (l *Ledger) send(method, path, key string, body []byte) (*http.Response, []byte, error) {
	request, err := http.NewRequest(method, l.baseURL+path, bytes.NewReader(body))
	if err != nil {
		return nil, nil, err
	}
	request.GetBody = nil // Otherwise net/http resends a request with an Idempotency-Key, and hides the lost response.
	if body != nil {
		request.Header.Set("Content-Type", "application/json")
	}
	if key != "" {
		request.Header.Set("Idempotency-Key", key)
	}
	if l.token != "" {
		request.Header.Set("Authorization", "Bearer "+l.token)
	}
	response, err := l.client.Do(request)
	if err != nil {
		return nil, nil, err
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	return response, content, err
}

// call retries connection errors, 429 and 5xx with the same key and body.
func (l *Ledger) call(method, path, key string, body, result any) (err error) {
	var data []byte
	if body != nil {
		if data, err = json.Marshal(body); err != nil {
			return err
		}
	}
	inDoubt := false // Whether an earlier attempt may have committed.
	for attempt := 1; ; attempt++ {
		delay := time.Duration((50+rand.Intn(50))<<attempt) * time.Millisecond
		response, content, err := l.send(method, path, key, data)
		switch {
		case err != nil:
		case response.StatusCode == http.StatusOK:
			if err = json.Unmarshal(content, result); err == nil {
				return nil
			}
		case response.StatusCode != http.StatusTooManyRequests && response.StatusCode < 500:
			problem := &Problem{}
			if json.Unmarshal(content, problem) != nil {
				problem.Code, problem.Detail = response.Status, string(content)
			}
			if inDoubt && !problem.isFinal() {
				return unknown(problem)
			}
			return problem
		default:
			err = errors.New(response.Status)
			if seconds, invalid := strconv.Atoi(response.Header.Get("Retry-After")); invalid == nil {
				delay = time.Duration(seconds) * time.Second
			}
		}
		inDoubt = inDoubt || response == nil || response.StatusCode != http.StatusTooManyRequests
		if attempt == attemptsMax {
			return unknown(err)
		}
		time.Sleep(min(delay, delayMax))
	}
}

func (l *Ledger) pay(key, from, to string, amount int64) error {
	var receipt struct {
		Offset    int64
		Duplicate bool
	}
	var problem *Problem
	body := map[string]string{"from": from, "to": to, "amount": strconv.FormatInt(amount, 10)}
	switch err := l.call("POST", "/v1/transfers", key, body, &receipt); {
	case errors.As(err, &problem) && problem.Code == "DECLINED":
		fmt.Printf("%s: declined, %s\n", key, problem.Reason)
	case err != nil:
		return fmt.Errorf("%s: %w", key, err)
	case receipt.Duplicate:
		fmt.Printf("%s: already paid at offset %d\n", key, receipt.Offset)
	default:
		fmt.Printf("%s: paid at offset %d\n", key, receipt.Offset)
	}
	return nil
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	log.SetFlags(0)
	ledger, err := connect()
	check(err)
	check(ledger.call("POST", "/v1/accounts", "", []map[string]any{
		{"id": "bank", "asset": "EUR/2", "min": "none"},
		{"id": "alice", "asset": "EUR/2"},
		{"id": "shop", "asset": "EUR/2"},
	}, new(any)))
	check(ledger.pay("top-up-1", "bank", "alice", 5000))
	check(ledger.pay("invoice-4711", "alice", "shop", 1200))
	check(ledger.pay("invoice-4712", "alice", "shop", 9900))
	var invoice struct{ Status string }
	check(ledger.call("GET", "/v1/account-transactions/-?key="+url.QueryEscape("invoice-4712"), "", nil, &invoice))
	fmt.Printf("status of invoice-4712: %s\n", invoice.Status)
	var account struct{ Balance string }
	check(ledger.call("GET", "/v1/accounts/-?id="+url.QueryEscape("alice"), "", nil, &account))
	fmt.Printf("alice: %s\n", account.Balance)
}
