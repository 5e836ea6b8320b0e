// Chooses the gateway on which calls start, as docs/reference/http-clients.md specifies.

package ledgerline

import (
	"slices"
	"sync"
	"time"
)

const (
	// maxWait bounds what one attempt counts, and so the delay of a return to a gateway that has recovered.
	maxWait = 2 * time.Second
	// With equal timeouts, the third in a row returns to a gateway that has timed out.
	returnFactor = 2.5
)

type gatewayChoice struct {
	mutex     sync.Mutex
	preferred int
	// For each gateway, the longest unsuccessful attempt that no faster response has followed.
	delays []time.Duration
	// For each gateway, the sequence number of its last unsuccessful attempt.
	lastFailures []int64
	// The last abandoned attempt moved the calls. If the new gateway fails, the old one may still be the best.
	isTrial bool
	// How long abandoned attempts have waited for the preferred gateway. Concurrent waits count once.
	wasted       time.Duration
	countedUntil time.Time
}

func (c *gatewayChoice) first() int {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.preferred
}

func (c *gatewayChoice) recordResponse(gateway int, wait time.Duration) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.delays[gateway] = min(c.delays[gateway], wait)
	if gateway == c.preferred {
		c.wasted = min(c.wasted, wait)
	}
}

// recordFailure returns the gateway for the retry. After its first failure, a call tries all of them in turn.
func (c *gatewayChoice) recordFailure(gateway int, wait time.Duration, isFirst bool) int {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.recordDelay(gateway, wait)
	next := (gateway + 1) % len(c.delays)
	if isFirst && c.isTrial {
		next = lowestOther(c.delays, gateway)
	} else if isFirst {
		next = lowestOther(c.lastFailures, gateway)
	}
	if gateway == c.preferred {
		c.preferred, c.wasted = next, 0
	}
	return next
}

// recordAbandoned records that the caller stopped waiting, which does not prove that the gateway is at fault.
func (c *gatewayChoice) recordAbandoned(gateway int, wait time.Duration) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.recordDelay(gateway, wait)
	if gateway != c.preferred {
		return
	}
	c.wasted += min(wait, time.Since(c.countedUntil), maxWait)
	c.countedUntil = time.Now()
	other := lowestOther(c.lastFailures, gateway)
	c.isTrial = c.wasted.Seconds() >= returnFactor*c.delays[other].Seconds()
	if c.isTrial {
		c.preferred, c.wasted = other, 0
	}
}

func (c *gatewayChoice) recordDelay(gateway int, wait time.Duration) {
	c.delays[gateway] = min(max(c.delays[gateway], wait), maxWait)
	c.lastFailures[gateway] = slices.Max(c.lastFailures) + 1
}

func lowestOther[T ~int64](values []T, gateway int) int {
	best := (gateway + 1) % len(values)
	for step := 2; step < len(values); step++ {
		if other := (gateway + step) % len(values); values[other] < values[best] {
			best = other
		}
	}
	return best
}
