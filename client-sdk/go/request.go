// Calls the routes that have no method of their own.

package ledgerline

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// clusterPaths are the routes that reject a partition.
var clusterPaths = []string{"/v1/activity", "/v1/caller", "/v1/status"}

// Request is the argument of [Client.Request].
type Request struct {
	Method string     // Default: GET.
	Path   string     // For example, "/v1/status".
	Query  url.Values // To select a partition, use Client.Partition.
	Key    string     // The idempotency key, if the route takes one. The response must then be its receipt.
	Body   any        // Encoded as JSON, unless it is nil.
}

// Request calls a route that returns a JSON object, with the usual retries, and decodes the object into result unless
// that is nil. Without [Client.Partition], the default partition of the route applies.
//
// For a file, such as a CSV export, result must be a *[]byte.
func (c *Client) Request(ctx context.Context, request Request, result any) error {
	call := call{method: strings.ToUpper(cmp.Or(request.Method, http.MethodGet)), path: request.Path, key: request.Key}
	if !strings.HasPrefix(call.path, "/") || strings.ContainsAny(call.path, "?#") {
		return c.callError(call, invalid(errors.New("the path must start with / and have no query"), "use Query"))
	}
	if request.Query.Has("partition") {
		return c.callError(call, invalid(errors.New("the query names a partition"), "use Client.Partition"))
	}
	if failure := checkKey(call.key); call.key != "" && failure != nil {
		return c.callError(call, failure)
	}
	call.query = c.query(nil)
	if !c.isPartitionChosen || !strings.HasPrefix(call.path, "/v1/") || slices.Contains(clusterPaths, call.path) {
		clear(call.query)
	}
	maps.Copy(call.query, request.Query)
	if request.Body != nil {
		var err error
		if call.body, err = json.Marshal(request.Body); err != nil {
			return c.callError(call, invalid(err, "correct the body"))
		}
	}
	var file []byte
	if call.method == http.MethodGet {
		call.onFile = func(content []byte) { file = content }
	}
	body, err := fetch(ctx, c, call, func(body *json.RawMessage) bool {
		if call.key == "" {
			return (*body)[0] == '{'
		}
		return decode(*body, func(r *Receipt) bool { return c.isReceiptOf(call.key, r) }) != nil
	})
	if err != nil || result == nil {
		return err
	}
	if body == nil {
		target, ok := result.(*[]byte)
		if !ok || target == nil {
			return c.callError(call, invalid(errors.New("the response is a file"), "pass a *[]byte as the result"))
		}
		*target = file
		return nil
	}
	if err := json.Unmarshal(*body, result); err != nil {
		return c.callError(call, invalid(err, "pass a pointer to a type that fits the response"))
	}
	return nil
}
