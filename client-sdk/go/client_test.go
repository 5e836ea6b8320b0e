// Tests what is specific to Go. The conformance suite covers the protocol.

package ledgerline

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

var payment = Transfer{From: "a", To: "b", Amount: Units(1)}

func serve(t *testing.T, handler http.HandlerFunc) *Client {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	client, err := New(Config{URLs: []string{server.URL}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	return client
}

func sendReceipt(w http.ResponseWriter, _ *http.Request) {
	w.Write([]byte(`{"key":"k","partition":1,"offset":1}`))
}

func TestAmountsAreExactIntegers(t *testing.T) {
	for _, text := range []string{`"12.50"`, `"1e3"`, `""`, `"1_000"`, `12.5`, `true`} {
		if json.Unmarshal([]byte(text), new(Amount)) == nil {
			t.Errorf("%s was accepted", text)
		}
	}
	large, _ := ParseAmount("09223372036854775808")
	if _, ok := large.Int64(); ok || BigUnits(large.BigInt()) != large || large.String() != "9223372036854775808" {
		t.Errorf("2^63 = %v, fits in int64: %v", large, ok)
	}
}

func TestOnlyUnsetFieldsAreOmitted(t *testing.T) {
	for want, model := range map[string]any{
		`{}`:                           Update{CommitBefore: time.Time{}.In(time.FixedZone("", 3600))},
		`{"min":"0","max":"none"}`:     Update{Min: LimitOf(Units(0)), Max: NoLimit()},
		`{"metadata":{}}`:              Update{Metadata: map[string]any{}},
		`{"amount":"0"}`:               Capture{Amount: Units(0)},
		`{"max":null}`:                 NewAccount{Min: LimitOf(Amount{}), Max: LimitOf(Amount{})},
		`{"status":"open"}`:            Update{Max: LimitOf(Amount{}), Status: "open"},
		`{"to":"a"}`:                   NewHold{To: "a", AtLeast: Amount{}},
		`{"upTo":true,"atLeast":null}`: NewHold{UpTo: true, AtLeast: Amount{}},
		`{"seen":0}`:                   NewTransaction{Seen: Int64(0)},
		`{"put":"k","value":""}`:       DeltaRequest{Put: "k", Value: String("")},
		`{"of":{"base64":"/w=="}}`:     Reversal{Of: Key{Name: "\xff"}},
	} {
		if got, err := json.Marshal(model); string(got) != want {
			t.Errorf("got %s, %v, want %s", got, err, want)
		}
	}
}

func TestLegsAndReverseOperationsAreComparable(t *testing.T) {
	if (LegRequest{From: "a"} == LegRequest{}) || (ReverseOperation{Force: true} == ReverseOperation{}) {
		t.Error("different requests are equal")
	}
}

func TestInvalidCallsSendNothing(t *testing.T) {
	ctx := context.Background()
	client := serve(t, func(http.ResponseWriter, *http.Request) { t.Error("a request was sent") })
	_, write := client.Transfer(ctx, "k", Transfer{Legs: []LegRequest{{To: "M\xfcller"}}})
	_, read := client.Get(ctx, "M\xfcller", nil)
	batch := client.TransferMany(ctx, []BatchTransfer{{Key: "k"}, {Key: "Müller"}})
	for i, err := range []error{write, read, batch[0].Err, batch[1].Err, client.Request(ctx, Request{}, nil)} {
		var details *Error
		if !errors.As(err, &details) || details.Code != "INVALID" || details.Retryable {
			t.Errorf("call %d: got %v, want INVALID", i, err)
		}
	}
}

func TestAnEmptyKeyIsReportedAsMissing(t *testing.T) {
	_, err := serve(t, sendReceipt).Transfer(context.Background(), "", payment)
	if err == nil || !strings.HasPrefix(err.Error(), "ledgerline: INVALID: an idempotency key is required") {
		t.Errorf("got %v", err)
	}
}

func TestAnErrorQuotesTheStartOfAProxyResponse(t *testing.T) {
	client := serve(t, func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "no healthy upstream\nsecret"+strings.Repeat("x", 5000), http.StatusUnauthorized)
	})
	client.config.Token = "secret"
	_, err := client.Transfer(context.Background(), "k", payment)
	if err == nil || !strings.Contains(err.Error(), `no healthy upstream\n[token]`) || len(err.Error()) > 1000 {
		t.Errorf("got %v", err)
	}
}

func TestCancellationIsUnsettled(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	client := serve(t, func(http.ResponseWriter, *http.Request) { cancel() })
	if _, err := client.Transfer(ctx, "k", payment); !errors.Is(err, ErrUnsettled) || !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want both ErrUnsettled and context.Canceled", err)
	}
}

func TestTheCallAfterACancellationUsesTheNextGateway(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	var attempts atomic.Int32
	client := serve(t, func(http.ResponseWriter, *http.Request) { attempts.Add(1); cancel() })
	client, _ = New(Config{URLs: append(client.urls, serve(t, sendReceipt).urls...)})
	defer client.Close()
	client.Transfer(ctx, "k", payment)
	if _, err := client.Transfer(context.Background(), "k", payment); err != nil || attempts.Load() != 1 {
		t.Errorf("got %v after %d attempts on the first gateway, want a receipt after 1", err, attempts.Load())
	}
}

func TestAnEmptyFilterDoesNotSelectEverything(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	client := serve(t, func(http.ResponseWriter, *http.Request) { cancel() })
	for _, params := range []*TailParams{{Accounts: []string{}}, {Headers: []int64{}}} {
		var err error
		for _, err = range client.Tail(params).All(ctx) {
		}
		if details := new(Error); !errors.As(err, &details) || details.Code != "INVALID" {
			t.Errorf("got %v, want INVALID", err)
		}
	}
}

func TestTheTokenOfACallbackIsTrimmed(t *testing.T) {
	config := Config{TokenFunc: func(context.Context) (string, error) { return "t\n", nil }}
	if got, err := (&backend{config: config}).token(context.Background()); got != "t" {
		t.Errorf("got %q, %v, want t", got, err)
	}
}

func TestCloseEndsTailsAndLaterCalls(t *testing.T) {
	client := serve(t, http.NotFound)
	var tail error
	for _, tail = range client.Partition(2).Tail(&TailParams{OnRetry: func(error) { client.Close() }}).All(context.Background()) {
	}
	_, write := client.Transfer(context.Background(), "k", payment)
	for _, err := range []error{tail, write} {
		var details *Error
		if !errors.As(err, &details) || details.Code != "CLOSED" {
			t.Errorf("got %v, want CLOSED", err)
		}
	}
}

func TestBatchesAreSplitBySize(t *testing.T) {
	half, huge := make([]byte, maxBatchBytes/2), make([]byte, maxBatchBytes+1)
	if a, b := batchLength([][]byte{half, half, {0}}), batchLength([][]byte{huge, half}); a != 2 || b != 1 {
		t.Errorf("got %d and %d, want 2 and 1", a, b)
	}
}

func TestInvalidConfigsAreRejected(t *testing.T) {
	urls := []string{"http://127.0.0.1:7400"}
	for i, config := range []Config{
		{},
		{URLs: []string{"ledgerline://127.0.0.1:7100"}},
		{URLs: urls, Token: "a", TokenFile: "b"},
		{URLs: urls, TokenFile: t.TempDir()},
		{URLs: urls, TLS: &tls.Config{}, HTTPClient: &http.Client{}},
		{URLs: urls, Deadline: -1},
	} {
		if _, err := New(config); err == nil {
			t.Errorf("config %d was accepted", i)
		}
	}
}

func TestTokenFileHoldsOneToken(t *testing.T) {
	path := filepath.Join(t.TempDir(), "token")
	for content, want := range map[string]string{"t": "t", "\ufefft\r\n": "t", "\n": "", "a\nb": "", "\xff\xfet\x00": ""} {
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := (&backend{config: Config{TokenFile: path}}).token(context.Background())
		if got != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q, %v, want %q", content, got, err, want)
		}
	}
}

func TestResolveErrorNeverGuessesAKeyOrPartition(t *testing.T) {
	client := serve(t, func(http.ResponseWriter, *http.Request) { t.Error("a request was sent") })
	joined := errors.Join(&Error{Key: "a", Partition: 1}, &Error{Key: "b", Partition: 1})
	for _, cause := range []error{nil, context.Canceled, joined, &Error{Key: "k"}, &Error{Partition: 1}, &Error{Key: "\ufffd", Partition: 1}} {
		if _, err := client.ResolveError(context.Background(), cause); !errors.Is(err, ErrUnsettled) {
			t.Errorf("ResolveError(%v) = %v", cause, err)
		}
	}
}

func TestAFileNeedsAByteSlice(t *testing.T) {
	client := serve(t, func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Content-Disposition", "attachment") })
	err := client.Request(context.Background(), Request{Path: "/v1/movements"}, new(string))
	if err == nil || !strings.Contains(err.Error(), "*[]byte") {
		t.Errorf("Request = %v", err)
	}
}
