package envtest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"kuberow/server"
)

// One process at a time has the store: the etcd, for whoever speaks etcd v3, such as a genuine kube-apiserver, until kuberow's own API server borrows it.
//
//	API server  GET /kuberow/store
//	etcd        closes cluster.db and its listeners, then answers with a loan, and leaves the answer open
//	API server  opens cluster.db, and etcd's door at the same URLs
//	API server  ends, and so does the connection: the etcd goes on with what it finds
//
// So a loan lasts as long as the borrower's process, however that ends, and a client of etcd sees the same objects at the same URL all the time.

// loanPath is what an API server asks for.
const loanPath = "/kuberow/store"

// handoverTimeout is how long the next owner waits for the last one to be gone.
const handoverTimeout = 10 * time.Second

// borrowerTime is how long an etcd expects a borrower, and leaves to him what is for readers of the file.
const borrowerTime = 5 * time.Second

// A loan says what is lent.
type loan struct {
	DataDir string   `json:"dataDir"`
	NoFsync bool     `json:"noFsync"`
	URLs    []string `json:"urls"`
}

// serveAndLend is an etcd until ctx ends, except for the times in which its store is lent.
func serveAndLend(ctx context.Context, config server.EtcdConfig) error {
	var returned time.Time
	for {
		borrower, urls, err := serve(ctx, config)
		if err != nil && time.Since(returned) < handoverTimeout { // the process that had the store is still ending
			select {
			case <-ctx.Done():
				return nil
			case <-time.After(20 * time.Millisecond):
			}
			continue
		}
		if err != nil || borrower == nil {
			return err
		}
		config.ListenClientURLs = urls // a port that was free stays the same
		lend(ctx, borrower, loan{config.DataDir, config.UnsafeNoFsync, urls})
		returned = time.Now()
	}
}

// serve is an etcd until ctx ends or somebody wants to borrow the store.
func serve(ctx context.Context, config server.EtcdConfig) (borrower net.Conn, urls []string, err error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	asked := make(chan net.Conn, 1)
	config.Beyond = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != loanPath {
			http.NotFound(w, r)
			return
		}
		conn, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		select {
		case asked <- conn:
			stop()
		default: // two at once
			_ = conn.Close()
		}
	})
	err = server.RunEtcd(ctx, config, func(at []string) {
		urls = at
		select { // before the views are made, and a collection: most often somebody borrows the store in a moment, and makes them
		case <-ctx.Done():
		case <-time.After(borrowerTime):
		}
	})
	select {
	case borrower = <-asked:
		if err != nil {
			_ = borrower.Close() // who asks again
		}
	default:
	}
	return borrower, urls, err
}

// lend answers the borrower, and returns when its process has ended, or ctx.
func lend(ctx context.Context, borrower net.Conn, l loan) {
	defer borrower.Close()
	defer context.AfterFunc(ctx, func() { _ = borrower.Close() })()
	if _, err := io.WriteString(borrower, "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nConnection: close\r\n\r\n"); err != nil {
		return
	}
	if json.NewEncoder(borrower).Encode(l) == nil {
		_, _ = io.Copy(io.Discard, borrower)
	}
}

// borrow takes the store from the etcd at one of urls, which may have been started in the same moment, for as long as this process lives.
func borrow(ctx context.Context, urls []string) (l loan, err error) {
	if len(urls) == 0 {
		return l, errors.New("--etcd-servers is required: use the URL of the etcd from kuberow envtest")
	}
	client := &http.Client{Transport: &http.Transport{}} // which knows of no proxy
	for deadline := time.Now().Add(handoverTimeout); ; {
		var found bool
		if l, found, err = ask(ctx, client, strings.TrimSuffix(urls[0], "/")+loanPath); found {
			return l, err
		}
		if time.Now().After(deadline) {
			return l, fmt.Errorf("request the store from etcd at %s: %w", urls[0], err)
		}
		select {
		case <-ctx.Done():
			return l, ctx.Err()
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// ask asks once; found says that somebody answered. The answer is never closed: the loan would end.
func ask(ctx context.Context, client *http.Client, url string) (l loan, found bool, err error) {
	request, err := http.NewRequestWithContext(context.WithoutCancel(ctx), http.MethodGet, url, nil)
	if err != nil {
		return l, true, fmt.Errorf("--etcd-servers: %w", err)
	}
	answer, err := client.Do(request)
	if err != nil {
		return l, false, err
	}
	if err = json.NewDecoder(answer.Body).Decode(&l); err != nil || l.DataDir == "" {
		return l, true, fmt.Errorf(`%s returned %s: it is not kuberow's etcd, or another kube-apiserver is using it.
Use both binaries from the directory that kuberow envtest prints, and one kube-apiserver per etcd`, url, answer.Status)
	}
	return l, true, nil
}
