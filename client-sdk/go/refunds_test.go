// Tests refunds and sources against an in-memory ledger.

package ledgerline_test

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"ledgerline"
	"ledgerline/ledgerlinetest"
)

func TestAScopedCallerRefundsOnlyWhatItNames(t *testing.T) {
	ctx, ledger := context.Background(), ledgerlinetest.New(t, nil)
	check := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	check(ledger.Client.Open(ctx, ledgerline.NewAccount{ID: "bank", Asset: "X", Min: ledgerline.NoLimit()}))
	check(ledger.Client.Open(ctx, ledgerline.NewAccount{ID: "shop", Asset: "X"}))
	sources := []ledgerline.Source{{Account: "bank"}}
	payment := ledgerline.Transfer{Sources: &sources, To: "shop", Amount: ledgerline.Units(9)}
	check(ledger.Client.Transfer(ctx, "sale:1", payment))
	rights := map[string]any{"keyPrefix": "support:", "reverseKeys": []string{"sale:"}}
	grant := ledgerline.Request{Method: "PUT", Path: "/v1/grants/support", Key: "grant", Body: rights}
	check(nil, ledger.Client.Request(ctx, grant, nil))
	support, err := ledgerline.New(ledgerline.Config{URLs: []string{ledger.ScopedURL("support")}})
	check(nil, err)
	defer support.Close()

	sale := ledgerline.Key{Name: "sale:1"}
	for _, test := range []struct {
		amounts []ledgerline.Amount
		code    string
	}{
		{nil, "INVALID"},
		{make([]ledgerline.Amount, 1), "INVALID"},
		{[]ledgerline.Amount{ledgerline.Units(1)}, "FORBIDDEN"},
	} {
		_, err := support.Reverse(ctx, "support:1", ledgerline.Reversal{Of: sale, Amounts: &test.amounts})
		if failure := new(ledgerline.Error); !errors.As(err, &failure) || failure.Code != test.code {
			t.Errorf("%#v: got %v, want %s", test.amounts, err, test.code)
		}
	}
	unset := ledgerline.PartOf(ledgerline.Amount{})
	_, err = support.Reverse(ctx, "support:1", ledgerline.Reversal{Of: sale, Amount: unset})
	if failure := new(ledgerline.Error); !errors.As(err, &failure) || failure.Code != "INVALID" {
		t.Errorf("an unset part: got %v, want INVALID", err)
	}
	ledger.DropNextResponse()
	check(support.Reverse(ctx, "support:1", ledgerline.Reversal{Of: sale, Amount: ledgerline.PartOf(ledgerline.Units(4))}))
	if found, err := support.Transaction(ctx, sale.Name); err != nil || found.Reversible[0] != ledgerline.Units(5) {
		t.Errorf("got %v, %v, want 5 left", found, err)
	}
}

func TestAnUnsetAmountDoesNotLiftALimit(t *testing.T) {
	ctx, client := context.Background(), ledgerlinetest.New(t, nil).Client
	bank := ledgerline.NewAccount{ID: "bank", Asset: "X", Min: ledgerline.NoLimit()}
	_, opening := client.Open(ctx, bank, ledgerline.NewAccount{ID: "shop", Asset: "X"})
	_, holding := client.Hold(ctx, "hold", ledgerline.NewHold{From: "bank", To: "shop", Amount: ledgerline.Units(9)})
	var null, absent ledgerline.Capture
	decodingNull := json.Unmarshal([]byte(`{"hold":"hold","amount":null}`), &null)
	if err := errors.Join(opening, holding, decodingNull, json.Unmarshal([]byte(`{"hold":"hold"}`), &absent)); err != nil {
		t.Fatal(err)
	}

	var unset ledgerline.Amount
	sources := []ledgerline.Source{{Account: "bank", Keep: unset}}
	_, ofUnset := client.Capture(ctx, "k", ledgerline.Capture{Hold: "hold", Amount: unset})
	_, ofNull := client.Capture(ctx, "k", null)
	_, ofSource := client.Transfer(ctx, "k", ledgerline.Transfer{Sources: &sources, To: "shop", Amount: ledgerline.Units(1)})
	for _, err := range []error{ofUnset, ofNull, ofSource} {
		if !errors.Is(err, ledgerline.ErrUnsettled) || !strings.Contains(err.Error(), "is null") {
			t.Errorf("got %v, want a refusal of null", err)
		}
	}
	if receipt, err := client.Capture(ctx, "k", absent); err != nil || receipt.Legs[0].Amount != ledgerline.Units(9) {
		t.Errorf("got %v, %v, want the whole hold", receipt, err)
	}
}

func TestAnOptionalAmountSurvivesJSON(t *testing.T) {
	for _, amount := range []ledgerline.OptionalAmount{nil, ledgerline.Amount{}, ledgerline.Units(0)} {
		source, copied := ledgerline.Source{Account: "a", AtMost: amount, Keep: ledgerline.Units(5)}, ledgerline.Source{}
		text, err := json.Marshal(source)
		if err = errors.Join(err, json.Unmarshal(text, &copied)); err != nil || copied != source {
			t.Errorf("%s: got %#v, %v", text, copied, err)
		}
	}
}
