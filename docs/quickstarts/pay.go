// Opens accounts, pays an invoice exactly once, handles a decline and reads a balance.
package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"ledgerline"
)

func connect() (*ledgerline.Client, error) {
	config := ledgerline.Config{
		URLs:     strings.Split(cmp.Or(os.Getenv("LEDGERLINE_HTTP"), "http://127.0.0.1:7400"), ","),
		Token:    os.Getenv("LEDGERLINE_TOKEN"),
		Deadline: time.Minute,
	}
	if file := os.Getenv("LEDGERLINE_TLS_CA"); file != "" {
		pem, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		config.TLS = &tls.Config{RootCAs: x509.NewCertPool()}
		if !config.TLS.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("%s contains no certificate", file)
		}
	}
	return ledgerline.New(config)
}

func pay(ctx context.Context, ledger *ledgerline.Client, key, from, to string, amount int64) error {
	receipt, err := ledger.Transfer(ctx, key, ledgerline.Transfer{From: from, To: to, Amount: ledgerline.Units(amount)})
	var details *ledgerline.Error
	switch {
	case errors.Is(err, ledgerline.ErrDeclined) && errors.As(err, &details):
		fmt.Printf("%s: declined, %s\n", key, details.Reason)
	case err != nil:
		return err // After ErrUnsettled, it may be paid: repeat it later with the same key.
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
	ctx := context.Background()
	ledger, err := connect()
	check(err)
	defer ledger.Close()
	_, err = ledger.Open(ctx,
		ledgerline.NewAccount{ID: "bank", Asset: "EUR/2", Min: ledgerline.NoLimit()},
		ledgerline.NewAccount{ID: "alice", Asset: "EUR/2"},
		ledgerline.NewAccount{ID: "shop", Asset: "EUR/2"},
	)
	check(err)
	check(pay(ctx, ledger, "top-up-1", "bank", "alice", 5000))
	check(pay(ctx, ledger, "invoice-4711", "alice", "shop", 1200))
	check(pay(ctx, ledger, "invoice-4712", "alice", "shop", 9900))
	invoice, err := ledger.Transaction(ctx, "invoice-4712")
	check(err)
	fmt.Printf("status of invoice-4712: %s\n", invoice.Status)
	account, err := ledger.Get(ctx, "alice", nil)
	check(err)
	fmt.Printf("alice: %s\n", account.Balance)
}
