package servers

import (
	"fmt"

	"kuberow/controllers/kubelet/simulated/internal/kernel"
	"kuberow/controllers/kubelet/simulated/internal/network"
	"kuberow/controllers/kubelet/simulated/internal/options"
)

// Redis is redis-server as an open port. It rejects every command.
func Redis(p *kernel.Process) int {
	o := options.Parse(p, p.Args[1:], "port= bind=")
	if len(o.Operands) > 0 {
		return p.NotSimulated("redis-server with a configuration file")
	}
	address := o.String("bind", "") + ":" + o.String("port", "6379")
	addr, err := parseAddress(address)
	if err == nil {
		server := &network.Server{Raw: rejectRedisCommand}
		p.OnExit(server.Close)
		err = (&network.Listener{Addr: addr, Accept: server.Accept}).Listen(p)
	}
	prefix := fmt.Sprintf("%d:M %s", p.PID, p.Now().UTC().Format("02 Jan 2006 15:04:05.000"))
	if err != nil {
		p.Printf("%s # Could not create server TCP listening socket %s: bind: %v\n", prefix, address, err)
		return 1
	}
	p.Printf("%s * Ready to accept connections tcp\n", prefix)
	return runUntilSignal(p, 0)
}

func rejectRedisCommand(conn *network.Conn) {
	if _, err := conn.Read(make([]byte, 1)); err == nil {
		fmt.Fprint(conn, "-ERR kuberow: Redis commands are not simulated\r\n")
	}
}
