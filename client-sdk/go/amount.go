// Amounts and balance limits.

package ledgerline

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"strconv"
)

// Amount is an immutable integer in the smallest unit of an asset. Amounts can be compared with ==.
//
// The zero value is unset, which differs from Units(0): it marks an absent field, or the lack of a limit in a response.
type Amount struct{ digits string }

// Units returns an amount of n units. In EUR/2, Units(1250) is 12.50 euros.
func Units(n int64) Amount { return Amount{strconv.FormatInt(n, 10)} }

// BigUnits returns an amount of n units. It panics if n is nil.
func BigUnits(n *big.Int) Amount {
	if n == nil {
		panic("ledgerline: BigUnits of nil")
	}
	return Amount{n.String()}
}

// ParseAmount parses a decimal integer, such as "1250".
func ParseAmount(text string) (Amount, error) {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return Units(n), nil
	}
	if n, ok := new(big.Int).SetString(text, 10); ok {
		return BigUnits(n), nil
	}
	return Amount{}, invalid(fmt.Errorf("the amount %.80q is not an integer", text), "for 12.50 in EUR/2, use 1250")
}

// IsSet reports whether a has a value.
func (a Amount) IsSet() bool { return a.digits != "" }

// Int64 returns the number of units. The result ok is false if a is unset or does not fit.
func (a Amount) Int64() (n int64, ok bool) {
	n, err := strconv.ParseInt(a.digits, 10, 64)
	if err != nil {
		return 0, false
	}
	return n, true
}

// BigInt returns the number of units, or nil if a is unset.
func (a Amount) BigInt() *big.Int {
	n, _ := new(big.Int).SetString(a.digits, 10)
	return n
}

// String returns the decimal digits, or "" if a is unset.
func (a Amount) String() string { return a.digits }

// MarshalJSON returns a string of digits, or null if a is unset.
func (a Amount) MarshalJSON() ([]byte, error) {
	if !a.IsSet() {
		return []byte("null"), nil
	}
	return []byte(`"` + a.digits + `"`), nil
}

// MarshalText returns the decimal digits. It fails if a is unset.
func (a Amount) MarshalText() ([]byte, error) {
	_, err := ParseAmount(a.digits)
	return []byte(a.digits), err
}

// UnmarshalText parses a decimal integer. In JSON, it must be a string.
func (a *Amount) UnmarshalText(text []byte) (err error) {
	*a, err = ParseAmount(string(text))
	return err
}

// OptionalAmount is a field of a request that limits the money that moves. Assign an [Amount] to it, or leave it nil
// for its default. An unset Amount, as from a message that lacks the field, fails the write with INVALID.
type OptionalAmount interface {
	IsSet() bool
	Int64() (n int64, ok bool)
	BigInt() *big.Int
	String() string
	json.Marshaler
}

// Part is the amount of a partial refund. The zero value is omitted from a request, which returns all that is left.
type Part struct {
	amount  Amount
	isGiven bool
}

// PartOf returns a part of the given amount. If the amount is unset, the refund fails with INVALID.
func PartOf(amount Amount) Part { return Part{amount, true} }

// MarshalJSON returns a string of digits. It fails if the amount is unset.
func (p Part) MarshalJSON() ([]byte, error) {
	if !p.amount.IsSet() {
		return nil, errors.New("the amount of the partial refund is unset")
	}
	return p.amount.MarshalJSON()
}

// UnmarshalJSON parses a string of digits. For null, the result is the part of an unset amount.
func (p *Part) UnmarshalJSON(data []byte) error {
	*p = PartOf(Amount{})
	return json.Unmarshal(data, &p.amount)
}

// Limit is the minimum or maximum balance in a request. The zero value keeps the current or default limit.
type Limit struct{ text string }

// emptyLimit is the limit of an unset amount.
var emptyLimit = Limit{"unset"}

// LimitOf returns a limit of the given amount. If that is unset, the current or default limit applies, except that
// opening an account with such a Max fails with INVALID.
func LimitOf(amount Amount) Limit {
	if !amount.IsSet() {
		return emptyLimit
	}
	return Limit{amount.digits}
}

// NoLimit returns the value that removes a limit.
func NoLimit() Limit { return Limit{"none"} }

// MarshalJSON returns a string, which is empty for an unset limit.
func (l Limit) MarshalJSON() ([]byte, error) {
	if l == emptyLimit {
		l = Limit{}
	}
	return json.Marshal(l.text)
}

// UnmarshalText parses a decimal integer, "none", or the empty text of an unset limit.
func (l *Limit) UnmarshalText(text []byte) error {
	if len(text) == 0 || string(text) == "none" {
		l.text = string(text)
		return nil
	}
	amount, err := ParseAmount(string(text))
	*l = LimitOf(amount)
	return err
}
