// The budget and the budget groups of an account in a request.

package ledgerline

import "encoding/json"

// Setting is a part of an account that a request can replace or remove. Its zero value keeps the current or default
// one.
type Setting[T any] struct {
	value  *T
	isNone bool
}

// BudgetOf returns a setting that replaces the whole budget.
func BudgetOf(budget NewBudget) Setting[NewBudget] { return Setting[NewBudget]{value: &budget} }

// NoBudget returns the setting that removes a budget.
func NoBudget() Setting[NewBudget] { return Setting[NewBudget]{isNone: true} }

// BudgetGroupsOf returns a setting that replaces all groups. Without an id, the write fails with INVALID.
func BudgetGroupsOf(ids ...string) Setting[[]string] {
	ids = append([]string{}, ids...)
	return Setting[[]string]{value: &ids}
}

// NoBudgetGroups returns the setting that removes all groups.
func NoBudgetGroups() Setting[[]string] { return Setting[[]string]{isNone: true} }

// MarshalJSON returns the value, "none", or null for the zero value.
func (s Setting[T]) MarshalJSON() ([]byte, error) {
	if s.isNone {
		return []byte(`"none"`), nil
	}
	if s.value != nil {
		if err := checkUTF8(*s.value); err != nil {
			return nil, err
		}
	}
	return json.Marshal(s.value)
}

// UnmarshalJSON parses a value or "none". For null, the result is an empty value, which fails a write with INVALID.
func (s *Setting[T]) UnmarshalJSON(data []byte) error {
	if string(data) == `"none"` {
		*s = Setting[T]{isNone: true}
		return nil
	}
	*s = Setting[T]{value: new(T)}
	return json.Unmarshal(data, s.value)
}
