// The JSON and query forms of keys, times and requests.

package ledgerline

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/url"
	"reflect"
	"strconv"
	"time"
	"unicode/utf8"
)

// String returns a pointer to v, for an optional field.
func String(v string) *string { return &v }

// Int64 returns a pointer to v, for an optional field.
func Int64(v int64) *int64 { return &v }

// Key is the idempotency key of an existing transaction. It is zero if it is hidden from a scoped caller.
type Key struct {
	Name      string // The key that the writer chose. It can contain any bytes.
	Generated string // Instead of Name, the hexadecimal digits of a key that the Node.js SDK generated.
}

type taggedKey struct {
	Base64    []byte `json:"base64,omitempty"`
	Generated string `json:"generated,omitempty"`
}

// String returns Name or Generated.
func (k Key) String() string { return cmp.Or(k.Name, k.Generated) }

// MarshalJSON implements [json.Marshaler].
func (k Key) MarshalJSON() ([]byte, error) {
	if k.Generated == "" && utf8.ValidString(k.Name) {
		return json.Marshal(k.Name)
	}
	return json.Marshal(taggedKey{[]byte(k.Name), k.Generated})
}

// UnmarshalJSON implements [json.Unmarshaler].
func (k *Key) UnmarshalJSON(data []byte) error {
	if len(data) > 0 && data[0] == '"' {
		*k = Key{}
		return json.Unmarshal(data, &k.Name)
	}
	var tagged taggedKey
	err := json.Unmarshal(data, &tagged)
	*k = Key{string(tagged.Base64), tagged.Generated}
	return err
}

// Timestamp is a time in a response, in UTC. It is zero if the field is absent.
type Timestamp struct{ time.Time }

// MarshalJSON returns milliseconds since 1970, or null.
func (t Timestamp) MarshalJSON() ([]byte, error) {
	if t.IsZero() {
		return []byte("null"), nil
	}
	return strconv.AppendInt(nil, t.UnixMilli(), 10), nil
}

// UnmarshalJSON parses milliseconds since 1970.
func (t *Timestamp) UnmarshalJSON(data []byte) error {
	if string(data) == "null" {
		return nil
	}
	ms, err := strconv.ParseInt(string(data), 10, 64)
	t.Time = time.UnixMilli(ms).UTC()
	return err
}

// wireValue returns the value to send for a field, or nil if the field is unset.
func wireValue(field reflect.Value) any {
	if field.IsZero() {
		return nil
	}
	value := field.Interface()
	if t, ok := value.(time.Time); ok {
		if t.IsZero() {
			return nil
		}
		return t.UTC().Format("2006-01-02T15:04:05.000Z")
	}
	return value
}

// marshalRequest encodes the fields that are set. The option omitzero would need Go 1.24.
func marshalRequest(model any) ([]byte, error) {
	fields := reflect.ValueOf(model)
	out := append(make([]byte, 0, 128), '{')
	for i := range fields.NumField() {
		value := wireValue(fields.Field(i))
		if value == nil {
			continue
		}
		field := fields.Type().Field(i)
		// An empty value is sent as null, which the gateway refuses, only where omitting it would lift a limit.
		if value == emptyLimit {
			if field.Tag.Get("empty") != "null" {
				continue
			}
			value = Amount{}
		} else if field.Name == "AtLeast" && value == (Amount{}) && !fields.FieldByName("UpTo").Bool() {
			continue
		}
		encoded, err := json.Marshal(value)
		if err = cmp.Or(err, checkUTF8(value)); err != nil {
			return nil, fmt.Errorf("%s: %w", field.Name, err)
		}
		if len(out) > 1 {
			out = append(out, ',')
		}
		out = append(out, `"`+field.Tag.Get("json")+`":`...)
		out = append(out, encoded...)
	}
	return append(out, '}'), nil
}

// unmarshalRequest decodes a model with [OptionalAmount] fields. An absent one is unchanged, and null is unset.
func unmarshalRequest(data []byte, model any) error {
	fields := reflect.ValueOf(model).Elem()
	for i := range fields.NumField() {
		field, isOptional := fields.Field(i).Addr().Interface().(*OptionalAmount)
		if !isOptional {
			continue
		}
		// encoding/json decodes into the pointer that an interface holds, or sets the interface to nil for null.
		previous, decoded := *field, new(Amount)
		*field = decoded
		defer func() {
			if *field == nil || decoded.IsSet() {
				*field = *decoded
			} else {
				*field = previous
			}
		}()
	}
	return json.Unmarshal(data, model)
}

// checkUTF8 rejects invalid text, which encoding/json would alter: two different ids could then name one account.
func checkUTF8(value any) (err error) {
	switch value := value.(type) {
	case string:
		if !utf8.ValidString(value) {
			return fmt.Errorf("%.80q is not valid UTF-8", value)
		}
	case *string:
		return checkUTF8(*value)
	case []string:
		for _, text := range value {
			err = cmp.Or(err, checkUTF8(text))
		}
	case map[string]string:
		for name, text := range value {
			err = cmp.Or(err, checkUTF8(name), checkUTF8(text))
		}
	}
	return err
}

// checkQuery rejects invalid text, and an empty filter, which would be omitted and therefore select everything.
func checkQuery(query url.Values) (err error) {
	for name, texts := range query {
		if len(texts) == 0 {
			return fmt.Errorf("the filter on %s is empty: pass at least one value, or nil to select everything", name)
		}
		for _, text := range texts {
			err = cmp.Or(err, checkUTF8(text))
		}
	}
	return err
}

// query returns the partition and the set fields of options, which is nil or a pointer to a struct with query tags.
func (c *Client) query(options any) url.Values {
	query := url.Values{"partition": {strconv.Itoa(c.partition)}}
	fields := reflect.Indirect(reflect.ValueOf(options))
	for i := 0; fields.IsValid() && i < fields.NumField(); i++ {
		name := fields.Type().Field(i).Tag.Get("query")
		if name == "" {
			continue
		}
		switch value := wireValue(fields.Field(i)).(type) {
		case nil:
		case *int64:
			query.Add(name, strconv.FormatInt(*value, 10))
		case []string:
			query[name] = append(query[name], value...)
		case []int64:
			query[name] = make([]string, 0, len(value))
			for _, n := range value {
				query.Add(name, strconv.FormatInt(n, 10))
			}
		case map[string]string:
			for tag, text := range value {
				query.Add(name, tag+":"+text)
			}
		default:
			query.Add(name, fmt.Sprint(value))
		}
	}
	return query
}

// idQuery puts an id in the query, because proxies can alter a path.
func (c *Client) idQuery(id string, options any) url.Values {
	query := c.query(options)
	query.Set("id", id)
	return query
}

func (c *Client) keyQuery(key string) url.Values {
	query := c.query(nil)
	if utf8.ValidString(key) {
		query.Set("key", key)
	} else {
		query.Set("keyBase64", base64.StdEncoding.EncodeToString([]byte(key)))
	}
	return query
}
