// Warns if a key that is void in the default partition is used in another, which the caller may have meant.

package ledgerline

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"time"
)

// The result of Resolve is final, so a partition that is down may delay it only briefly.
const lookupTimeout = 2 * time.Second

func (c *Client) warnIfUsedElsewhere(ctx context.Context, key string) {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	warn := func(finding string) {
		slog.Warn("ledgerline: a key is void in partition 1, but "+finding+
			": resolve it with Partition(n) before you pay again", "key", key)
	}
	call := call{method: http.MethodGet, path: "/v1/keys/-", query: c.keyQuery(key)}
	call.query.Del("partition")
	found, err := fetch(ctx, c, call, func(r *KeyResolution) bool { return r.Kind == "committed" && r.Partition > 0 })
	var failure *Error
	switch {
	case err == nil && found.Partition != 1:
		warn(fmt.Sprintf("is used in partition %d", found.Partition))
	// INVALID lists several partitions. FORBIDDEN means that none of those with a grant has a payment.
	case errors.As(err, &failure) && failure.Code != "FORBIDDEN":
		warn("may be used in another (" + failure.summary() + ")")
	}
}
