// Warns about keys that were formatted from a missing value. Such a key can be correct, so it is never refused.

package ledgerline

import (
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"
)

const warningInterval = time.Minute // For each marker, so that a busy service does not flood its log.

var missingValueMarkers = [...]string{"None", "nil", "null", "undefined", "%!"}

type keyWarnings struct {
	mu       sync.Mutex
	warnedAt [len(missingValueMarkers)]time.Time
}

func (w *keyWarnings) inspect(key string) {
	for i, marker := range missingValueMarkers {
		if strings.Contains(key, marker) && (marker == "%!" || slices.Contains(words(key), marker)) && w.claim(i) {
			slog.Warn("ledgerline: a value may be missing from an idempotency key: payments that share a key are paid only once",
				"key", key, "contains", marker)
		}
	}
}

// claim reports whether a warning is due, and if so starts the next interval.
func (w *keyWarnings) claim(marker int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if time.Since(w.warnedAt[marker]) < warningInterval {
		return false
	}
	w.warnedAt[marker] = time.Now()
	return true
}

func words(key string) []string {
	return strings.FieldsFunc(key, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}
