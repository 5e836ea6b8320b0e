// Checkout is a service that charges each order exactly once. POST /ORDER pays an order, and is safe to repeat.
package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	"ledgerline"
)

func connect() (*ledgerline.Client, error) {
	return ledgerline.New(ledgerline.Config{
		URLs:     strings.Split(cmp.Or(os.Getenv("LEDGERLINE_HTTP"), "http://127.0.0.1:7400"), ","),
		Token:    os.Getenv("LEDGERLINE_TOKEN"),
		CAFile:   os.Getenv("LEDGERLINE_TLS_CA"),
		Deadline: time.Minute,
	})
}

func newHandler(ctx context.Context, ledger *ledgerline.Client) (http.Handler, error) {
	_, err := ledger.Open(ctx,
		ledgerline.NewAccount{ID: "cards", Asset: "EUR/2", Min: ledgerline.NoLimit()},
		ledgerline.NewAccount{ID: "shop", Asset: "EUR/2"},
	)
	if err != nil {
		return nil, err
	}
	mux := http.NewServeMux()
	mux.HandleFunc("POST /{order}", func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), 5*time.Second)
		defer cancel()
		order := r.PathValue("order")
		// The key depends only on the order, so a repeated request cannot pay again.
		_, err := ledger.Transfer(ctx, "order-"+order, ledgerline.Transfer{
			From: "cards", To: "shop", Amount: ledgerline.Units(100), Tags: map[string]string{"order": order},
		})
		switch {
		case err == nil:
			fmt.Fprintln(w, "paid")
		case errors.Is(err, ledgerline.ErrDeclined), errors.Is(err, ledgerline.ErrVoided):
			http.Error(w, "not paid", http.StatusPaymentRequired)
		default:
			log.Print(err)
			http.Error(w, "possibly paid: repeat the request", http.StatusServiceUnavailable)
		}
	})
	return mux, nil
}

func main() {
	ledger, err := connect()
	if err != nil {
		log.Fatal(err)
	}
	handler, err := newHandler(context.Background(), ledger)
	if err != nil {
		log.Fatal(err)
	}
	log.Fatal(http.ListenAndServe("127.0.0.1:"+cmp.Or(os.Getenv("PORT"), "8080"), handler))
}
