// Tests the JSON form of budgets.

package ledgerline

import (
	"encoding/json"
	"testing"
)

func TestABudgetIsKeptReplacedOrRemoved(t *testing.T) {
	for want, update := range map[string]Update{
		`{}`: {},
		`{"budget":"none","budgetGroups":"none"}`:       {Budget: NoBudget(), BudgetGroups: NoBudgetGroups()},
		`{"budget":{"day":"0"},"budgetGroups":["all"]}`: {Budget: BudgetOf(NewBudget{Day: Units(0)}), BudgetGroups: BudgetGroupsOf("all")},
		// The gateway refuses both, so a missing value lifts no limit.
		`{"budget":{"day":null},"budgetGroups":[]}`: {Budget: BudgetOf(NewBudget{Day: Amount{}}), BudgetGroups: BudgetGroupsOf()},
	} {
		var decoded Update
		if err := json.Unmarshal([]byte(want), &decoded); err != nil {
			t.Fatal(err)
		}
		for _, value := range []Update{update, decoded} {
			if got, err := json.Marshal(value); err != nil || string(got) != want {
				t.Errorf("got %s and %v, want %s", got, err, want)
			}
		}
	}
	if _, err := json.Marshal(Update{BudgetGroups: BudgetGroupsOf("\xff")}); err == nil {
		t.Error("a group that is not UTF-8 was encoded")
	}
}
