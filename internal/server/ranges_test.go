package server

import (
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/pflag"
)

func TestRangeFlagsCompleteEachOther(t *testing.T) {
	for flags, want := range map[string]string{
		"":                                        "false {10.96.0.0/11 10.112.0.0/16 10.112.0.1 10.96.0.0/16}",
		"--cluster-subnet=10.96.0.0/11":           "true {10.96.0.0/11 10.112.0.0/16 10.112.0.1 10.96.0.0/16}",
		"--cluster-subnet=10.96.0.0/16":           "true {10.96.0.0/16 10.96.128.0/17 10.96.128.1 10.96.0.0/17}",
		"--cluster-subnet=192.168.8.0/23":         "true {192.168.8.0/23 192.168.9.0/24 192.168.9.1 192.168.8.0/24}",
		"--cluster-cidr=10.244.0.0/16":            "true {10.244.0.0/16 10.244.0.0/16 10.244.0.1 10.96.0.0/16}",
		"--service-cluster-ip-range=10.43.0.0/16": "false {10.96.0.0/11 10.112.0.0/16 10.112.0.1 10.43.0.0/16}",
	} {
		config, f := DefaultConfig(), pflag.NewFlagSet("serve", pflag.ContinueOnError)
		config.AddFlags(f)
		must(t, f.Parse(strings.Fields(flags)))
		config.completeRanges()
		must(t, config.validateNetwork())
		if got := fmt.Sprint(config.explicit.network(), config.ranges()); got != want {
			t.Errorf("%q: got %s, want %s", flags, got, want)
		}
	}
}
