package server

import (
	"log/slog"

	"github.com/spf13/pflag"

	"kuberow/api"
	"kuberow/api/oldest"
	"kuberow/api/traffic"
	"kuberow/server/datadir"
	"kuberow/server/settings"
)

// Config describes a cluster to start. The zero value is not usable: begin with DefaultConfig or ScratchConfig.
//
// Start never changes a Config. It passes the flags to package settings, and uses the result.
type Config struct {
	settings.Flags

	Logger   *slog.Logger
	Usable   func(*Cluster)   // is called as soon as clients are answered and have a kubeconfig, while the start goes on; nil: nobody waits
	Served   func(api.Served) // is told about every request; nil: nobody asks
	Overhear int              // as api.Config's

	// For kuberow test.
	Intercept traffic.Interceptor
	DialPod   PodDialer
	TooNew    func(oldest.Finding) // receives the findings of OldestVersion, in addition to the log

	commandLine *pflag.FlagSet // set by AddFlags
}

// The values of Config.PodSimulation.
const (
	SimulateFull  = settings.SimulateFull  // commands and probes decide the state of a simulated pod
	SimulateReady = settings.SimulateReady // probes pass, and only trivial commands exit
)

// DefaultConfig is a cluster as the README starts it.
func DefaultConfig() Config {
	c := Config{Flags: settings.Defaults()}
	c.DataDir = datadir.Default()
	return c
}

// flags returns the input of settings.Resolve. dataDir differs from c.DataDir for an ephemeral cluster.
func (c *Config) flags(dataDir string, historical bool) settings.Flags {
	flags := c.Flags
	flags.CommandLine = c.commandLine != nil
	flags.Given = givenFlags(c.commandLine)
	flags.Historical = historical
	flags.DataDir = dataDir
	return flags
}

// hooks are the fields of a Config that connect the server to the program around it. They are not settings.
type hooks struct {
	usable    func(*Cluster)
	served    func(api.Served)
	overhear  int
	intercept traffic.Interceptor
	dialPod   PodDialer
	tooNew    func(oldest.Finding)
}

func (c *Config) hooks() hooks {
	return hooks{
		usable: c.Usable, served: c.Served, overhear: c.Overhear, intercept: c.Intercept,
		dialPod: c.DialPod, tooNew: c.TooNew,
	}
}

func (h hooks) tellUsable(c *Cluster) {
	if h.usable != nil {
		h.usable(c)
	}
}
