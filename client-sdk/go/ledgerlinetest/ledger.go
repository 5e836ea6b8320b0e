// Package ledgerlinetest runs an in-memory ledger for the unit tests of a service.
package ledgerlinetest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"ledgerline"
)

const (
	replyTimeout = time.Minute
	exitTimeout  = 10 * time.Second
)

// Config holds the optional settings of a [TestLedger].
type Config struct {
	Command    []string // Default: $LEDGERLINE_BIN, or ledgerline on the PATH.
	Partitions int      // Default: 1.

	// Deprecated: StrictLevel is ignored.
	StrictLevel int
}

var reportNoEffect sync.Once

// TestLedger is a "ledgerline dev --memory" process. Its methods call t.Fatal on failure.
type TestLedger struct {
	URL    string // The address of its HTTP API, which needs no token.
	Client *ledgerline.Client

	t       testing.TB
	process *exec.Cmd
	mu      sync.Mutex // Pairs each control line with its reply.
	stdin   io.WriteCloser
	replies *json.Decoder
}

type reply struct {
	HTTP, Error string
	OK          bool
	Now         ledgerline.Timestamp
}

// New starts an empty ledger, which stops when the test or its process ends. The config can be nil.
func New(t testing.TB, config *Config) *TestLedger {
	t.Helper()
	config = cmp.Or(config, &Config{})
	command := slices.Clone(config.Command)
	if len(command) == 0 {
		command = []string{cmp.Or(os.Getenv("LEDGERLINE_BIN"), "ledgerline")}
	}
	command = append(command, "dev", "--memory", "-o", "json", "--partitions", strconv.Itoa(cmp.Or(config.Partitions, 1)))
	if config.StrictLevel == 1 || config.StrictLevel == 2 {
		reportNoEffect.Do(func() { t.Log("ledgerlinetest: StrictLevel has no effect: the safe behaviour always applies") })
	}
	l := &TestLedger{t: t, process: exec.Command(command[0], command[1:]...)}
	l.process.Stderr = os.Stderr
	stdout, err := l.process.StdoutPipe()
	l.check(err)
	l.replies = json.NewDecoder(stdout)
	l.stdin, err = l.process.StdinPipe()
	l.check(err)
	if err := l.process.Start(); err != nil {
		t.Fatalf("ledgerlinetest: %v: install the npm package `ledgerline`, or set LEDGERLINE_BIN", err)
	}
	t.Cleanup(func() {
		defer l.killAfter(exitTimeout).Stop()
		l.stdin.Close()
		if err := l.process.Wait(); err != nil {
			t.Errorf("ledgerlinetest: the ledger failed: %v", err)
		}
	})
	if l.URL = l.read().HTTP; l.URL == "" {
		t.Fatalf("ledgerlinetest: %s printed no URL: run it to see why", l.process)
	}
	l.Client, err = ledgerline.New(ledgerline.Config{URLs: []string{l.URL}})
	l.check(err)
	t.Cleanup(func() { l.Client.Close() })
	return l
}

// ScopedURL returns a URL at which every request comes from the named scoped caller. Set its grant through Client.
func (l *TestLedger) ScopedURL(name string) string {
	l.t.Helper()
	return l.control("scoped " + name).HTTP
}

// DropNextResponse makes the ledger execute the next write, and then close its connection without a response.
func (l *TestLedger) DropNextResponse() {
	l.t.Helper()
	l.control("drop-next-response")
}

// Advance moves the ledger's clock forward, waits until due holds have expired, and returns the new time.
func (l *TestLedger) Advance(d time.Duration) time.Time {
	l.t.Helper()
	return l.control(fmt.Sprint("advance ", d.Milliseconds())).Now.Time
}

func (l *TestLedger) control(line string) reply {
	l.t.Helper()
	l.mu.Lock()
	defer l.mu.Unlock()
	_, err := fmt.Fprintln(l.stdin, line)
	l.check(err)
	r := l.read()
	if !r.OK {
		l.t.Fatalf("ledgerlinetest: %s: %s", line, r.Error)
	}
	return r
}

func (l *TestLedger) read() (r reply) {
	l.t.Helper()
	defer l.killAfter(replyTimeout).Stop()
	if err := l.replies.Decode(&r); err != nil {
		l.t.Fatalf("ledgerlinetest: no valid reply from %s: %v", l.process, err)
	}
	return r
}

func (l *TestLedger) killAfter(d time.Duration) *time.Timer {
	return time.AfterFunc(d, func() {
		l.stdin.Close() // A wrapper such as npx would leave its child running.
		l.process.Process.Kill()
	})
}

func (l *TestLedger) check(err error) {
	l.t.Helper()
	if err != nil {
		l.t.Fatalf("ledgerlinetest: %v", err)
	}
}
