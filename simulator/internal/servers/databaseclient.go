package servers

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"time"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
)

// DatabaseClient is a course's web application that logs in to MySQL for each request. The lookup and the connection
// use the pod's network. MySQL's protocol is not simulated: the login is compared with the variables of its container.
func DatabaseClient(p *kernel.Process) int {
	mustListen(p, ":3000", func(*network.Request) network.Response {
		var err error = kernel.ErrNotRunning
		if _, exited := p.Result(); !exited { // the handler's own process is not on the pod's network
			p.Kernel().Current().Join(p.Fork(func(child *kernel.Process) int { err = logInToMySQL(child); return 0 }))
		}
		if err == nil {
			return textf("Successfully connected to database!")
		}
		response := network.Text(http.StatusInternalServerError, "Failed to connect to database: "+err.Error())
		response.Log = "Error: " + err.Error() + "\n"
		if errors.Is(err, kernel.ErrTimeout) {
			response.Delay = 10 * time.Second
		}
		return response
	})
	p.Printf("Server running at http://0.0.0.0:3000/\n")
	return p.Linger(kernel.Forever)
}

// logInToMySQL does not wait for dropped packets, because the client waits instead.
func logInToMySQL(p *kernel.Process) error {
	host := cmp.Or(p.Getenv("DB_HOST"), "localhost")
	user := p.Getenv("DB_USER")
	password := p.Getenv("DB_PASSWORD")
	resolver := network.NewResolver(p)
	resolver.Deadline = p.Monotonic()
	addrs, err := resolver.Resolve(host)
	if err != nil {
		return fmt.Errorf("getaddrinfo %s: %w", host, err)
	}
	conn, err := network.Dial(p, netip.AddrPortFrom(addrs[0], 3306), p.Monotonic())
	if err != nil {
		return fmt.Errorf("connect %s:3306: %w", addrs[0], err)
	}
	defer conn.Close()
	switch server := conn.Server(); {
	case server == nil || server.Getenv("MYSQL_ROOT_PASSWORD") == "":
		return &kernel.NotSimulatedError{What: "kuberow: logging in to a server without MYSQL_ROOT_PASSWORD"}
	case user == "root" && password == server.Getenv("MYSQL_ROOT_PASSWORD"),
		password != "" && user == server.Getenv("MYSQL_USER") && password == server.Getenv("MYSQL_PASSWORD"):
		return nil
	}
	return fmt.Errorf("ER_ACCESS_DENIED_ERROR: Access denied for user '%s'@'%s'", user, conn.Local.Addr())
}
