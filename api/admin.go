package api

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/netip"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/user"

	"kuberow/api/wire"
)

// AsAdmin answers every request as a cluster administrator's, whoever sends it.
func (s *Server) AsAdmin() http.Handler {
	return s.As(&user.DefaultInfo{Name: "system:admin", Groups: []string{user.SystemPrivilegedGroup, user.AllAuthenticated}})
}

// As answers every request as that of a user whom somebody else has let in.
func (s *Server) As(u user.Info) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		req = req.WithContext(withTrusted(req.Context(), u))
		s.ServeHTTP(w, req)
	})
}

// LocalAdmin is AsAdmin for programs on this machine: what --insecure-port serves on loopback, so that lessons can
// watch the wire. A browser on this machine reaches that port for every page that it shows. So a request must be
// for a loopback name (a page's own name can be made to mean 127.0.0.1), and not come from a page of another origin.
func (s *Server) LocalAdmin() http.Handler {
	pages, admin := http.NewCrossOriginProtection(), s.AsAdmin()
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		writes := *req
		writes.Method = http.MethodPost // reads are held to the same: a WebSocket begins as one, and can be a shell
		if !Loopback(req.Host) || pages.Check(&writes) != nil {
			err := apierrors.NewForbidden(schema.GroupResource{}, "", errors.New(
				"--insecure-port accepts only local programs, not requests from web pages; use the kubeconfig"))
			wire.WriteStatus(w, req, err.Status())
			return
		}
		admin.ServeHTTP(w, req)
	})
}

// Loopback tells whether a Host header names this machine to itself.
func Loopback(host string) bool {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	addr, err := netip.ParseAddr(strings.Trim(host, "[]"))
	return host == "localhost" || err == nil && addr.IsLoopback()
}

type trustedKey struct{}

// withTrusted marks a request whose sender is known without credentials.
func withTrusted(ctx context.Context, u user.Info) context.Context {
	return context.WithValue(ctx, trustedKey{}, u)
}

func trusted(ctx context.Context) (user.Info, bool) {
	u, ok := ctx.Value(trustedKey{}).(user.Info)
	return u, ok
}
