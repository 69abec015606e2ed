// Peer is the program in the test's pods. Its servers reply with the pod's name and the client's address. It makes
// the connections that its arguments or the lines of a POST request describe: NETWORK ADDRESS TIMEOUT.
package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

func main() {
	if len(os.Args) > 1 {
		fmt.Print(connectAll(os.Args[1:]))
		return
	}
	if os.Getenv("CLIENT_ONLY") != "" {
		time.Sleep(time.Hour)
		return
	}
	lastPort.Store(10000)
	for _, address := range []string{":80", ":81", ":90", "127.0.0.1:7000"} {
		go serveTCP(must(net.Listen("tcp4", address)))
		go serveUDP(must(net.ListenPacket("udp4", address)))
	}
	panic(http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPost {
			fmt.Fprint(w, greeting(r.Header.Get("X-Forwarded-For")))
			return
		}
		fmt.Fprint(w, connectAll(strings.Split(string(must(io.ReadAll(r.Body))), "\n")))
	})))
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func greeting(client string) string {
	return "ok " + must(os.Hostname()) + " " + strings.Split(client, ":")[0]
}

// serveTCP replies only after a half-close.
func serveTCP(l net.Listener) {
	for {
		c := must(l.Accept())
		go func() {
			defer c.Close()
			_, _ = io.Copy(io.Discard, c)
			fmt.Fprint(c, greeting(c.RemoteAddr().String()))
		}()
	}
}

func serveUDP(c net.PacketConn) {
	for {
		if _, client, err := c.ReadFrom(make([]byte, 1)); err == nil {
			_, _ = c.WriteTo([]byte(greeting(client.String())), client)
		}
	}
}

func connectAll(lines []string) string {
	var all sync.WaitGroup
	for i, line := range lines {
		all.Go(func() {
			fields := strings.Fields(line)
			reply, err := connect(fields[0], fields[1], must(time.ParseDuration(fields[2])))
			lines[i] = reply
			if err != nil {
				lines[i] = "failed: " + err.Error()
			}
		})
	}
	all.Wait()
	return strings.Join(lines, "\n")
}

// lastPort gives each of the server's UDP sockets a new port. With a reused one, the kernel would take a datagram
// for part of a flow that an earlier policy allowed.
var lastPort atomic.Int32

func dial(ctx context.Context, network, address string) (net.Conn, error) {
	d := net.Dialer{Resolver: &net.Resolver{PreferGo: true, Dial: dial}}
	switch {
	case network == "udp-flow":
		d.LocalAddr = &net.UDPAddr{Port: 9999}
	case network == "udp" && lastPort.Load() > 0:
		d.LocalAddr = &net.UDPAddr{Port: 10000 + int(lastPort.Add(1))%20000}
	}
	return d.DialContext(ctx, network[:3]+"4", address)
}

func connect(network, address string, timeout time.Duration) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	if network == "get" {
		return get(ctx, address)
	}
	c, err := dial(ctx, network, address)
	if err != nil {
		return "", err
	}
	defer c.Close()
	_ = c.SetDeadline(time.Now().Add(timeout))
	chunk := []byte{0}
	count := 1
	if network == "tcp-256MiB" {
		chunk = make([]byte, 1<<20)
		count = 256
	}
	for range count {
		if _, err := c.Write(chunk); err != nil {
			return "", err
		}
	}
	if tcp, ok := c.(*net.TCPConn); ok {
		_ = tcp.CloseWrite()
	}
	reply := make([]byte, 100)
	n, err := c.Read(reply)
	return string(reply[:n]), err
}

// get trusts the cluster's CA through SSL_CERT_FILE.
func get(ctx context.Context, url string) (string, error) {
	transport := &http.Transport{DialContext: dial, DisableKeepAlives: true}
	response, err := transport.RoundTrip(must(http.NewRequestWithContext(ctx, http.MethodGet, url, nil)))
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return strings.Join(strings.Fields(string(body)), " "), err
}
