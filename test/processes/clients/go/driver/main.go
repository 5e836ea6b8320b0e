// The conformance driver of the Go client. The README of the suite specifies its protocol.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"net/http"
	"net/url"
	"os"
	"reflect"
	"strings"
	"sync"
	"time"

	"ledgerline"
)

type object = map[string]any

type request struct {
	ID, Partition, CancelAfterMs int
	Client, Method, Key          string
	Args                         json.RawMessage
}

type settings struct {
	URLs                                                         []string
	Token, TokenFile, TokenCallback, CA, Certificate, PrivateKey string
	DeadlineMs, AttemptTimeoutMs, SilenceMs                      int
	OwnHTTPClient                                                bool
}

type arguments struct {
	ID, Account, After, Method, Path, Prefix, Error string
	Count, IgnoredErrors                            int
	Accounts                                        []ledgerline.NewAccount
	Transfers                                       []ledgerline.BatchTransfer
	Query                                           map[string]string
	Receipts                                        *bool
	Body                                            any
}

var clients sync.Map

// errorResolver lets the driver compile with the first release, which lacks the method.
type errorResolver interface {
	ResolveError(context.Context, error) (*ledgerline.KeyResolution, error)
}

func deserialize(text string) *ledgerline.Error {
	e := new(ledgerline.Error)
	return must(e, json.Unmarshal([]byte(text), e))
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func parse[T any](r request) *T {
	value := new(T)
	if r.Args == nil {
		return value
	}
	return must(value, json.Unmarshal(r.Args, value))
}

func ms(n int) time.Duration { return time.Duration(n) * time.Millisecond }

func connect(s *settings) (*ledgerline.Client, error) {
	config := ledgerline.Config{URLs: s.URLs, Token: s.Token, TokenFile: s.TokenFile}
	config.Deadline, config.AttemptTimeout = ms(s.DeadlineMs), ms(s.AttemptTimeoutMs)
	if s.TokenCallback != "" {
		config.TokenFunc = func(context.Context) (string, error) {
			content, err := os.ReadFile(s.TokenCallback)
			return strings.TrimSpace(string(content)), err
		}
	}
	for name, file := range map[string]string{"CAFile": s.CA, "CertFile": s.Certificate, "KeyFile": s.PrivateKey} {
		if file != "" { // The first release lacks these fields.
			reflect.ValueOf(&config).Elem().FieldByName(name).SetString(file)
		}
	}
	if s.OwnHTTPClient {
		config.HTTPClient = &http.Client{}
	}
	client, err := ledgerline.New(config)
	if err == nil && s.SilenceMs > 0 {
		// The setting is not public.
		*(*time.Duration)(reflect.ValueOf(client).Elem().FieldByName("silence").Addr().UnsafePointer()) = ms(s.SilenceMs)
	}
	return client, err
}

// collect returns count items, or all items if count is 0.
func collect[T any](sequence iter.Seq2[T, error], count int) ([]T, error) {
	items := []T{}
	for item, err := range sequence {
		if err != nil {
			return items, err
		}
		if items = append(items, item); len(items) == count {
			break
		}
	}
	return items, nil
}

func optional(value any, err error) (any, error) {
	if errors.Is(err, ledgerline.ErrNotFound) {
		return nil, nil
	}
	return value, err
}

// transferWithoutReceipts uses reflection, because the first release lacks the method.
func transferWithoutReceipts(ctx context.Context, c *ledgerline.Client, transfers []ledgerline.BatchTransfer) []object {
	method := reflect.ValueOf(c).MethodByName("TransferManyWithoutReceipts")
	statuses := method.Call([]reflect.Value{reflect.ValueOf(ctx), reflect.ValueOf(transfers)})[0]
	results := []object{}
	for i := range statuses.Len() {
		field := func(name string) any { return statuses.Index(i).FieldByName(name).Interface() }
		err, _ := field("Err").(error)
		value := object{"key": field("Key"), "offset": field("Offset"), "duplicate": field("Duplicate")}
		results = append(results, report(value, err))
	}
	return results
}

func invoke(ctx context.Context, c *ledgerline.Client, r request) (any, error) {
	args := parse[arguments](r)
	switch r.Method {
	case "close":
		return nil, c.Close()
	case "open":
		return c.Open(ctx, args.Accounts...)
	case "update":
		return c.Update(ctx, r.Key, args.ID, *parse[ledgerline.Update](r))
	case "transfer":
		return c.Transfer(ctx, r.Key, *parse[ledgerline.Transfer](r))
	case "transferMany":
		if args.Receipts != nil && !*args.Receipts {
			return transferWithoutReceipts(ctx, c, args.Transfers), nil
		}
		results := []object{}
		for _, result := range c.TransferMany(ctx, args.Transfers) {
			results = append(results, report(result.Receipt, result.Err))
		}
		return results, nil
	case "hold":
		return c.Hold(ctx, r.Key, *parse[ledgerline.NewHold](r))
	case "adjust":
		return c.Adjust(ctx, r.Key, *parse[ledgerline.Adjustment](r))
	case "capture":
		return c.Capture(ctx, r.Key, *parse[ledgerline.Capture](r))
	case "release":
		return c.Release(ctx, r.Key, *parse[ledgerline.Release](r))
	case "reverse":
		return c.Reverse(ctx, r.Key, *parse[ledgerline.Reversal](r))
	case "submit":
		return c.Submit(ctx, r.Key, *parse[ledgerline.NewTransaction](r))
	case "resolve":
		return c.Resolve(ctx, r.Key)
	case "resolveError":
		return any(c).(errorResolver).ResolveError(ctx, fmt.Errorf("wrapped: %w", deserialize(args.Error)))
	case "transaction":
		return optional(c.Transaction(ctx, r.Key))
	case "getState":
		return optional(c.GetState(ctx, r.Key))
	case "get":
		return optional(c.Get(ctx, args.ID, nil))
	case "getHold":
		return optional(c.GetHold(ctx, args.ID))
	case "totals":
		return c.Totals(ctx, parse[ledgerline.ListParams](r))
	case "list":
		return collect(c.List(ctx, parse[ledgerline.ListParams](r)), 0)
	case "holds":
		return collect(c.Holds(ctx, args.ID), 0)
	case "statement":
		return collect(c.Statement(ctx, args.ID, parse[ledgerline.StatementParams](r)), 0)
	case "transactions":
		return collect(c.Transactions(ctx, parse[ledgerline.TransactionsParams](r)), 0)
	case "movements":
		return collect(c.Movements(ctx, parse[ledgerline.MovementsParams](r)), 0)
	case "tail":
		tail := c.Tail(&ledgerline.TailParams{Accounts: []string{args.Account}, After: args.After})
		items, err := collect(tail.All(ctx), args.Count)
		for ; err != nil && args.IgnoredErrors > 0; args.IgnoredErrors-- {
			var rest []*ledgerline.Transaction
			rest, err = collect(tail.All(ctx), args.Count-len(items))
			items = append(items, rest...)
		}
		return object{"items": items, "place": tail.Place()}, err
	case "request":
		raw := ledgerline.Request{Method: args.Method, Path: args.Path, Query: url.Values{}, Key: r.Key, Body: args.Body}
		for name, value := range args.Query {
			raw.Query.Set(name, value)
		}
		if raw.Query.Has("format") {
			var file []byte
			err := c.Request(ctx, raw, &file)
			return string(file), err
		}
		result := new(json.RawMessage)
		return result, c.Request(ctx, raw, result)
	}
	return nil, fmt.Errorf("unknown method %s", r.Method)
}

func handle(r request) (value any, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic: %v", cause)
		}
	}()
	if r.Method == "connect" {
		client, err := connect(parse[settings](r))
		clients.Store(r.Client, client)
		return nil, err
	}
	stored, _ := clients.Load(r.Client)
	client := stored.(*ledgerline.Client)
	if r.Partition > 0 {
		client = client.Partition(r.Partition)
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	if r.CancelAfterMs > 0 {
		time.AfterFunc(ms(r.CancelAfterMs), cancel)
	}
	return invoke(ctx, client, r)
}

func report(value any, err error) object {
	if err == nil {
		return object{"value": value}
	}
	var e *ledgerline.Error
	if !errors.As(err, &e) {
		return object{"error": object{"kind": "Crash", "message": err.Error()}}
	}
	serialized := string(must(json.Marshal(e)))
	e = deserialize(serialized)
	// An error that matches several kinds gets a name that no scenario expects.
	kind := ""
	for name, target := range map[string]error{
		"Declined": ledgerline.ErrDeclined, "Voided": ledgerline.ErrVoided,
		"KeyReused": ledgerline.ErrKeyReused, "Unsettled": ledgerline.ErrUnsettled,
	} {
		if errors.Is(err, target) && errors.Is(e, target) {
			kind += name
		}
	}
	// The driver must also compile with the first release, which has neither ErrAlreadyPaid nor PaidKey.
	var newer struct {
		Kind, PaidKey  string
		RestoredOffset *int64
	}
	if must(&newer, json.Unmarshal([]byte(serialized), &newer)).Kind == "already paid" {
		kind += "AlreadyPaid"
	}
	return object{"error": object{
		"kind": cmp.Or(kind, "Error"), "message": e.Error(), "key": e.Key, "partition": e.Partition, "code": e.Code,
		"hint": e.Hint, "reason": e.Reason, "offset": e.Offset, "retryable": e.Retryable, "serialized": serialized,
		"paidKey": newer.PaidKey, "restoredOffset": newer.RestoredOffset,
	}}
}

func main() {
	var output sync.Mutex
	for input := json.NewDecoder(os.Stdin); input.More(); {
		r := new(request)
		must(r, input.Decode(r))
		go func() {
			response := report(handle(*r))
			response["id"] = r.ID
			output.Lock()
			defer output.Unlock()
			fmt.Printf("%s\n", must(json.Marshal(response)))
		}()
	}
}
