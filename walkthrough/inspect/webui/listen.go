package webui

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// Own serves the page of the person at this machine, and prints its link: http://127.0.0.1:8001/?key=... A link works once, then the next is printed.
func Own(ctx context.Context, l net.Listener, c Config, out io.Writer) {
	text := "the page is at"
	c.Link = func(key string) {
		fmt.Fprintf(out, "kuberow: %s http://%s/?key=%s\n", text, l.Addr(), key)
		text = "for another browser:"
	}
	serve(ctx, l, New(ctx, c).Handler())
}

// Class serves a view that everybody in the room can follow, and nobody can ask in SQL or write through. Laptops without internet get
// kuberow itself there, for the system of this machine and for those whose files lie beside it, and the files of a directory, such as a lab.
func Class(ctx context.Context, l net.Listener, c Config, dir string, out io.Writer) error {
	files, err := findDownloads(dir, c.Private, out)
	if err != nil {
		return err
	}
	mux := http.NewServeMux()
	mux.Handle("/", New(ctx, Config{Store: c.Store, Excerpt: c.Excerpt}).Handler())
	mux.HandleFunc("GET /get/{$}", files.serveList)
	mux.HandleFunc("GET /get/{name}", files.serveFile)
	serve(ctx, l, mux)
	for _, host := range addresses() {
		at := net.JoinHostPort(host, strconv.Itoa(l.Addr().(*net.TCPAddr).Port))
		fmt.Fprintf(out, "kuberow: the class can follow at http://%s/ and download kuberow from http://%s/get/\n", at, at)
	}
	return nil
}

// Listen takes a port that a flag names, and nil for one below 0. Do it before the cluster starts: whoever hears that this is ready need not
// hear then that the port was taken.
func Listen(ctx context.Context, host string, port int, flag string) (net.Listener, error) {
	if port < 0 {
		return nil, nil
	}
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", net.JoinHostPort(host, strconv.Itoa(port)))
	if err != nil {
		return nil, fmt.Errorf("listen: %w; choose another port with %s (0 picks a free port)", err, flag)
	}
	return l, nil
}

// Request size limits of both listeners. Headers include the URL, and the cookies of other servers on localhost.
const (
	maxHeaderBytes = 64 << 10
	maxBodyBytes   = 100_000
)

func limitBody(next http.Handler) http.Handler {
	return http.MaxBytesHandler(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if req.ContentLength > maxBodyBytes {
			rejectBody(w)
			return
		}
		next.ServeHTTP(w, req)
	}), maxBodyBytes)
}

func rejectBody(w http.ResponseWriter) {
	http.Error(w, fmt.Sprintf("kuberow: the request exceeds %d bytes", maxBodyBytes), http.StatusRequestEntityTooLarge)
}

// serve answers until ctx ends.
func serve(ctx context.Context, l net.Listener, h http.Handler) {
	server := &http.Server{
		Handler: limitBody(h), MaxHeaderBytes: maxHeaderBytes,
		ReadHeaderTimeout: 10 * time.Second, IdleTimeout: time.Minute,
	}
	context.AfterFunc(ctx, func() { server.Close() })
	go func() { _ = server.Serve(l) }() // whose end is that of ctx
}

// addresses are those by which others reach this machine.
func addresses() (hosts []string) {
	all, _ := net.Interfaces()
	for _, i := range all {
		if strings.HasPrefix(i.Name, "docker") || strings.HasPrefix(i.Name, "br-") { // where only containers are
			continue
		}
		found, _ := i.Addrs()
		for _, a := range found {
			if n, ok := a.(*net.IPNet); ok && n.IP.To4() != nil && !n.IP.IsLoopback() {
				hosts = append(hosts, n.IP.String())
			}
		}
	}
	if hosts == nil {
		hosts = []string{"127.0.0.1"}
	}
	return hosts
}
