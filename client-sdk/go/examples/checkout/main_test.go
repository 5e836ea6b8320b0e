// Tests the service against an in-memory ledger.

package main

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"ledgerline"
	"ledgerline/ledgerlinetest"
)

func TestCheckout(t *testing.T) {
	ctx := context.Background()
	ledger := ledgerlinetest.New(t, nil)
	handler, err := newHandler(ctx, ledger.Client)
	if err != nil {
		t.Fatal(err)
	}

	// An order is paid once, despite a lost response and a repeated request.
	ledger.DropNextResponse()
	for range 2 {
		response := httptest.NewRecorder()
		handler.ServeHTTP(response, httptest.NewRequest(http.MethodPost, "/17", nil))
		if response.Code != http.StatusOK {
			t.Fatalf("status = %d, want 200", response.Code)
		}
	}
	if shop, err := ledger.Client.Get(ctx, "shop", nil); err != nil || shop.Balance != ledgerline.Units(100) {
		t.Fatalf("Get = %+v, %v, want a balance of 100", shop, err)
	}

	// A hold expires by the ledger's clock.
	hold := ledgerline.NewHold{ID: "refund", From: "shop", To: "cards", Amount: ledgerline.Units(100)}
	hold.ExpiresAt = ledger.Advance(0).Add(time.Hour)
	ledger.DropNextResponse()
	if receipt, err := ledger.Client.Hold(ctx, "refund-17", hold); err != nil || !receipt.Duplicate {
		t.Fatalf("Hold = %+v, %v, want the receipt of a retry", receipt, err)
	}
	ledger.Advance(2 * time.Hour)
	if got, err := ledger.Client.GetHold(ctx, "refund"); err != nil || got.State != "expired" {
		t.Fatalf("GetHold = %+v, %v, want an expired hold", got, err)
	}
}

func TestProductionSettings(t *testing.T) {
	ctx := context.Background()
	ledger := ledgerlinetest.New(t, nil)
	var failure *ledgerline.Error
	_, err := ledger.Client.Release(ctx, "order-undefined", ledgerline.Release{Hold: "h"})
	if !errors.As(err, &failure) || failure.Code != "INVALID" {
		t.Fatalf("Release = %v, want INVALID for a key with a missing value", err)
	}
	scoped, err := ledgerline.New(ledgerline.Config{URLs: []string{ledger.ScopedURL("checkout")}})
	if err != nil {
		t.Fatal(err)
	}
	defer scoped.Close()
	if _, err := newHandler(ctx, scoped); !errors.As(err, &failure) || failure.Code != "FORBIDDEN" {
		t.Fatalf("newHandler = %v, want FORBIDDEN without a grant", err)
	}
}
