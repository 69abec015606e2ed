package signin

import (
	"context"
	"net"
	"net/http"
	"strings"
	"sync"
)

// Streams knows the key of each WebSocket and event stream, which would otherwise outlive that key.
type Streams struct {
	mu   sync.Mutex
	keys map[net.Conn]string
}

type connectionKey struct{}

// WithConnection must be the ConnContext of the server.
func WithConnection(ctx context.Context, c net.Conn) context.Context {
	return context.WithValue(ctx, connectionKey{}, c)
}

// Track lets Disconnect find the request, if it is a stream.
func (s *Streams) Track(r *http.Request, key string) (untrack func()) {
	c, ok := r.Context().Value(connectionKey{}).(net.Conn)
	if !ok || r.Header.Get("Upgrade") == "" && !strings.HasSuffix(r.URL.Path, "/feed") {
		return func() {}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.keys == nil {
		s.keys = map[net.Conn]string{}
	}
	s.keys[c] = key
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.keys, c)
	}
}

// Disconnect closes a key's streams. Pages that are still signed in reconnect.
func (s *Streams) Disconnect(key string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for c, owner := range s.keys {
		if EqualSecrets(owner, key) {
			go func() { _ = c.Close() }() // closing TLS can block
		}
	}
}
