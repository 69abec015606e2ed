package hub

import (
	"crypto/tls"
	"fmt"
	"io"
	"os"
	"sync"
)

// Certificate is a TLS certificate that follows its files, because a course can outlast it.
type Certificate struct {
	certFile, keyFile string
	log               io.Writer

	mu      sync.Mutex
	current *tls.Certificate
	source  string // the contents of the files that current came from
	failing bool
}

// LoadCertificate reads a certificate and its key. Later failures to read them go to log.
func LoadCertificate(certFile, keyFile string, log io.Writer) (*Certificate, error) {
	c := &Certificate{certFile: certFile, keyFile: keyFile, log: log}
	return c, c.load()
}

// Current returns the last valid pair. During a renewal, the two files may be incomplete or not match.
func (c *Certificate) Current() *tls.Certificate {
	c.mu.Lock()
	defer c.mu.Unlock()
	err := c.load()
	if err != nil && !c.failing {
		_, _ = fmt.Fprintf(c.log, "kuberow: the previous TLS certificate stays in use: %v\n", err)
	}
	c.failing = err != nil
	return c.current
}

// Config returns a configuration that serves the current certificate to each new connection.
func (c *Certificate) Config() *tls.Config {
	return &tls.Config{GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return c.Current(), nil }}
}

func (c *Certificate) load() error {
	if c.current != nil && (isPipe(c.certFile) || isPipe(c.keyFile)) { // a second read could block forever
		return nil
	}
	cert, err := os.ReadFile(c.certFile)
	if err != nil {
		return err
	}
	key, err := os.ReadFile(c.keyFile)
	if err != nil {
		return err
	}
	source := string(cert) + "\n" + string(key)
	if source == c.source {
		return nil
	}
	pair, err := tls.X509KeyPair(cert, key)
	if err == nil {
		c.current = &pair
		c.source = source
	}
	return err
}

func isPipe(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode()&os.ModeNamedPipe != 0
}
