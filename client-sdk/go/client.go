// Package ledgerline is a client for the HTTP API of Ledgerline.
//
// A write is retried under its idempotency key until the deadline. It returns a receipt, or an [*Error] that matches
// one of [ErrDeclined], [ErrVoided], [ErrKeyReused], [ErrAlreadyPaid] and [ErrUnsettled]. Use a new key for the same
// payment only after the first two.
package ledgerline

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"
)

const (
	defaultDeadline       = 30 * time.Second
	defaultAttemptTimeout = 15 * time.Second // Longer than the gateway's own timeout.
	connectTimeout        = 5 * time.Second
	idleTimeout           = 60 * time.Second
	maxIdleConnections    = 256              // For each gateway. With net/http's default of 2, concurrent calls would redial.
	maxSilence            = 45 * time.Second // Three heartbeats of an event stream.
)

// Config holds the settings of a [Client]. Only URLs is required.
type Config struct {
	// URLs are the gateways of one cluster, such as "https://ledger-1:7400".
	URLs []string
	// Token is a bearer token. Set at most one of Token, TokenFile and TokenFunc.
	Token string
	// TokenFile contains the token, and is read before each attempt.
	TokenFile string
	// TokenFunc is called before each attempt. It must be safe for concurrent use, and return when its context ends.
	TokenFunc func(context.Context) (string, error)
	// TLS sets the trusted authorities and the client certificate. It cannot be combined with HTTPClient.
	TLS *tls.Config
	// HTTPClient replaces the default client. Redirects are never followed, whatever its policy.
	HTTPClient *http.Client
	// Deadline limits a call, a page or a batch, including retries. A context can shorten it. Default: 30 seconds.
	Deadline time.Duration
	// AttemptTimeout limits one attempt, including its body. Raise it for long reports. Default: 15 seconds.
	AttemptTimeout time.Duration
	// CAFile is a PEM file with the CA of the gateways. It overrides TLS, and is reloaded when it changes.
	CAFile string
	// CertFile and KeyFile are PEM files with a client certificate and its key. They are handled like CAFile.
	CertFile, KeyFile string
}

// Client accesses one partition of a ledger. It is safe for concurrent use.
type Client struct {
	*backend
	partition         int
	isPartitionChosen bool
}

// backend is the state that the clients of all partitions share.
type backend struct {
	config   Config
	urls     []string
	http     http.Client
	silence  time.Duration
	gateways gatewayChoice
	lifetime context.Context
	stop     context.CancelFunc
}

// New returns a client for partition 1. It does not connect until the first call.
func New(config Config) (*Client, error) {
	if err := config.validate(); err != nil {
		return nil, invalid(err, "correct the Config")
	}
	config.Deadline = cmp.Or(config.Deadline, defaultDeadline)
	config.AttemptTimeout = cmp.Or(config.AttemptTimeout, defaultAttemptTimeout)
	b := &backend{config: config, silence: maxSilence}
	b.gateways.lastFailures = make([]int64, len(config.URLs))
	b.gateways.delays = make([]time.Duration, len(config.URLs))
	for _, address := range config.URLs {
		b.urls = append(b.urls, strings.TrimRight(address, "/"))
	}
	if config.TokenFunc == nil {
		if _, err := b.token(context.Background()); err != nil {
			return nil, invalid(err, "correct Token or TokenFile")
		}
	}
	if config.HTTPClient != nil {
		b.http = *config.HTTPClient
	} else {
		var err error
		if b.http.Transport, err = newTransport(config); err != nil {
			return nil, invalid(err, "correct CAFile, CertFile or KeyFile")
		}
	}
	b.http.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	b.lifetime, b.stop = context.WithCancel(context.Background())
	return &Client{backend: b, partition: 1}, nil
}

func (c Config) validate() error {
	switch {
	case len(c.URLs) == 0:
		return errors.New("at least one URL is required")
	case c.Token != "" && c.TokenFile != "", c.TokenFunc != nil && c.Token+c.TokenFile != "":
		return errors.New("only one of Token, TokenFile and TokenFunc can be set")
	case c.KeyFile != "" && c.CertFile == "":
		return errors.New("with KeyFile, CertFile is required")
	case (c.TLS != nil || c.CAFile+c.CertFile != "") && c.HTTPClient != nil:
		return errors.New("with HTTPClient, TLS must be set on its transport")
	case c.Deadline < 0 || c.AttemptTimeout < 0:
		return errors.New("neither Deadline nor AttemptTimeout can be negative")
	}
	for i, address := range c.URLs {
		u, err := url.Parse(address)
		if err != nil || (u.Scheme != "http" && u.Scheme != "https") || u.Host == "" || strings.ContainsAny(address, "@?#") {
			return fmt.Errorf("URLs[%d] is not the URL of a gateway, such as https://ledger-1:7400", i)
		}
	}
	return nil
}

// Partition returns a client for partition n, numbered from 1. It shares the connections of c.
func (c *Client) Partition(n int) *Client {
	return &Client{backend: c.backend, partition: n, isPartitionChosen: true}
}

// Close cancels the calls and tails of all partitions, and closes the default HTTP client's connections.
func (c *Client) Close() error {
	c.stop()
	if c.config.HTTPClient == nil {
		c.http.CloseIdleConnections()
	}
	return nil
}

// untilClosed returns a context that Close also cancels.
func (b *backend) untilClosed(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	if b.lifetime.Err() != nil {
		cancel()
	}
	unregister := context.AfterFunc(b.lifetime, cancel)
	return ctx, func() { unregister(); cancel() }
}

func (b *backend) token(ctx context.Context) (string, error) {
	if b.config.TokenFunc != nil {
		token, err := b.config.TokenFunc(ctx)
		if err != nil {
			return "", err
		}
		return cleanToken(token)
	}
	if b.config.TokenFile == "" {
		return cleanToken(b.config.Token)
	}
	content, err := os.ReadFile(b.config.TokenFile)
	if err != nil {
		return "", err
	}
	token, err := cleanToken(strings.TrimPrefix(string(content), "\ufeff"))
	if err != nil || token == "" {
		return "", fmt.Errorf("%s must contain one token in ASCII, saved as UTF-8", b.config.TokenFile)
	}
	return token, nil
}

func cleanToken(token string) (string, error) {
	if token = strings.TrimSpace(token); !isPrintable(token) {
		return "", errors.New("the token is not printable ASCII")
	}
	return token, nil
}

func isPrintable(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r > '~' })
}
