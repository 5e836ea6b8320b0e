// The field Replaces, and the error for an attempt that has paid.

package ledgerline

import (
	"errors"
	"net/http"
	"testing"
)

func TestAlreadyPaidSettlesAWrite(t *testing.T) {
	problem := &Problem{Code: "ALREADY_PAID", PaidKey: "first"}
	err := new(Client).writeError("second", problem.toError(http.StatusConflict))
	if !errors.Is(err, ErrAlreadyPaid) || errors.Is(err, ErrUnsettled) || err.PaidKey != "first" {
		t.Fatal(err)
	}
}

func TestAReplacedKeyIsNeverAltered(t *testing.T) {
	if body, failure := encodeWrite("second", Release{Hold: "h", Replaces: []string{"\xff"}}); failure == nil {
		t.Fatalf("%s", body)
	}
}
