package redis

import (
	"bufio"
	"fmt"
	"net/netip"
	"strings"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/options"
)

// Client is redis-cli. It runs the command in its arguments, or else those on standard input.
func Client(p *kernel.Process) int {
	o := options.Parse(p, p.Args[1:], options.Leading+"h= p= a|pass= raw no-auth-warning")
	host := o.String("h", "127.0.0.1")
	port := o.Int("p", 6379)
	address := fmt.Sprintf("%s:%d", host, port)
	var conn *network.Conn
	addrs, err := network.NewResolver(p).Resolve(host)
	if err == nil {
		conn, err = network.Dial(p, netip.AddrPortFrom(addrs[0], uint16(port)), kernel.Instant{})
	}
	if err != nil {
		fmt.Fprintf(p.Stderr(), "Could not connect to Redis at %s: %v\n%s", address, err, network.Explain(host, err))
		return 1
	}
	p.OnExit(conn.Close)
	replies := newDecoder(p.NewFile(conn, nil, nil))
	call := func(args ...string) any {
		fmt.Fprint(conn, encode(args))
		reply, err := replies.next()
		if err != nil {
			p.Exit(p.Errorf("Server closed the connection"))
		}
		if words, _ := reply.([]string); len(words) > 1 && words[0] == "HTTP/1.1" && words[1] == "400" {
			p.Exit(p.Errorf("kuberow: %s is a web server or a placeholder, not a simulated Redis", address))
		}
		return reply
	}
	if password := o.String("a", p.Getenv("REDISCLI_AUTH")); password != "" {
		if reply := call("AUTH", password); reply != ok {
			fmt.Fprintf(p.Stderr(), "AUTH failed: %v\n", reply)
		}
	}
	run := func(args []string) { p.Printf("%s\n", format(call(args...), o.Has("raw") || p.Terminal(1) == nil)) }
	if len(o.Operands) > 0 {
		run(o.Operands)
		return 0
	}
	for readLine := lineReader(p, address+"> "); ; {
		line, more := readLine()
		args := splitWords(line)
		quits := len(args) == 1 && (strings.EqualFold(args[0], "exit") || strings.EqualFold(args[0], "quit"))
		if !more || quits {
			return 0
		} else if len(args) > 0 {
			run(args)
		}
	}
}

func lineReader(p *kernel.Process, prompt string) func() (string, bool) {
	lines := bufio.NewScanner(p.Stdin())
	return func() (string, bool) {
		if terminal := p.Terminal(0); terminal != nil {
			line, err := terminal.ReadLine(kernel.Prompt{Text: prompt})
			return line, err == nil
		}
		more := lines.Scan()
		if err := lines.Err(); err != nil {
			p.Exit(p.Errorf("%v", err))
		}
		return lines.Text(), more
	}
}

// format returns a reply as text. Unless it is raw, it shows the reply's type.
func format(reply any, raw bool) string {
	items, isArray := reply.([]string)
	switch {
	case raw && (isArray || reply == nil):
		return strings.Join(items, "\n")
	case raw:
		return fmt.Sprint(reply)
	case isArray && len(items) == 0:
		return "(empty array)"
	}
	switch v := reply.(type) {
	case nil:
		return "(nil)"
	case failure:
		return "(error) " + string(v)
	case int64:
		return fmt.Sprint("(integer) ", v)
	case string:
		return fmt.Sprintf("%q", v)
	case []string:
		for i, item := range v {
			v[i] = fmt.Sprintf("%d) %q", i+1, item)
		}
		return strings.Join(v, "\n")
	}
	return fmt.Sprint(reply)
}
