package redis

// With a setting that is not simulated, the server has only its ports. It writes no file, so its data stays as it is.

import (
	"cmp"
	"slices"
	"strings"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
)

// startSettings may move the ports, or make redis-server do something other than serve in the foreground.
var startSettings = strings.Fields("include sentinel daemonize version -v help -h test-memory check-system")

// skip handles a setting that is not simulated.
func (s *server) skip(name, value string) {
	what := "redis-server with the setting " + name
	isForeground := name == "daemonize" && strings.EqualFold(value, "no")
	if slices.Contains(startSettings, name) && !isForeground {
		s.UnknownSetting("%s", what)
	}
	if name == "tls-port" {
		s.config[name] = value
	}
	s.unknown = cmp.Or(s.unknown, what)
}

// ports returns those that the settings name. 0 turns one off.
func (s *server) ports() []string {
	isOff := func(port string) bool { return strings.Trim(port, "0") == "" }
	return slices.DeleteFunc([]string{s.config["port"], s.config["tls-port"]}, isOff)
}

// refuseCommands keeps the server running until it is asked to stop.
func (s *server) refuseCommands() int {
	network.StartDespite(s.Process, s.unknown)
	s.log("# kuberow: %s is not simulated, so every command gets an error", s.unknown)
	for _, signal := range []kernel.Signal{kernel.SIGTERM, kernel.SIGINT} {
		s.Handle(signal, func() { s.Exit(0) })
	}
	return s.Linger(kernel.Forever)
}
