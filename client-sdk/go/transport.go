// The default HTTP transport, which reloads the TLS files when they change.

package ledgerline

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
)

// pemFiles holds the paths or the contents of the CA, the certificate and the key.
type pemFiles [3]string

type transport struct {
	base    *tls.Config
	paths   pemFiles
	current atomic.Pointer[http.Transport]

	mu       sync.Mutex // Held during a reload.
	contents pemFiles   // At the last reload, even if it failed.
}

func newTransport(config Config) (t *transport, err error) {
	t = &transport{base: config.TLS.Clone()}
	for i, path := range (pemFiles{config.CAFile, config.CertFile, cmp.Or(config.KeyFile, config.CertFile)}) {
		if path == "" {
			continue
		}
		if t.paths[i], err = filepath.Abs(path); err != nil {
			return nil, err
		}
	}
	return t, t.reload()
}

// RoundTrip keeps the previous certificates while the files are unusable, as they are halfway through a renewal.
func (t *transport) RoundTrip(request *http.Request) (*http.Response, error) {
	if t.mu.TryLock() { // A slow volume must not block every call.
		if err := t.reload(); err != nil {
			slog.Warn("ledgerline: keeping the previous certificates", "error", err)
		}
		t.mu.Unlock()
	}
	return t.current.Load().RoundTrip(request)
}

func (t *transport) CloseIdleConnections() { t.current.Load().CloseIdleConnections() }

func (t *transport) reload() (err error) {
	var contents pemFiles
	for i, path := range t.paths {
		if path != "" {
			content, readErr := os.ReadFile(path)
			contents[i], err = string(content), cmp.Or(err, readErr)
		}
	}
	if contents == t.contents && t.current.Load() != nil {
		return nil
	}
	t.contents = contents
	config, parseErr := t.parse()
	if err = cmp.Or(err, parseErr); err != nil {
		return err
	}
	// This transport uses HTTP/1.1, so an attempt that times out also discards its connection.
	previous := t.current.Swap(&http.Transport{
		Proxy:               http.ProxyFromEnvironment,
		DialContext:         (&net.Dialer{Timeout: connectTimeout}).DialContext,
		TLSClientConfig:     config,
		TLSHandshakeTimeout: connectTimeout,
		MaxIdleConnsPerHost: maxIdleConnections,
		IdleConnTimeout:     idleTimeout,
	})
	if previous != nil {
		previous.CloseIdleConnections()
	}
	return nil
}

func (t *transport) parse() (*tls.Config, error) {
	caFile, certFile := t.paths[0], t.paths[1]
	ca, cert, key := []byte(t.contents[0]), []byte(t.contents[1]), []byte(t.contents[2])
	config := cmp.Or(t.base.Clone(), &tls.Config{})
	if caFile != "" {
		if config.RootCAs = x509.NewCertPool(); !config.RootCAs.AppendCertsFromPEM(ca) {
			return nil, fmt.Errorf("%s contains no certificate", caFile)
		}
	}
	if certFile != "" {
		pair, err := tls.X509KeyPair(cert, key)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", certFile, err)
		}
		config.Certificates, config.GetClientCertificate = []tls.Certificate{pair}, nil
		// A resumed session would keep the identity of the previous certificate.
		config.ClientSessionCache = nil
	}
	return config, nil
}
