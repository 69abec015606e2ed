package plane

import (
	"fmt"
	"time"

	utilnet "k8s.io/apimachinery/pkg/util/net"

	"kuberow/api/kinds"
	"kuberow/internal/model/nodeos"
)

// overrides holds the values in the API server's manifest that replace those of kuberow serve.
type overrides struct {
	nodePorts   *utilnet.PortRange
	eventTTL    *time.Duration
	noProfiling bool
}

func (p *Components) configureOverrides(run *nodeos.Run) error {
	o := &overrides{noProfiling: run.Flags["profiling"] == "false"}
	if text := run.Flags["service-node-port-range"]; text != "" {
		ports, err := utilnet.ParsePortRange(text)
		if err != nil || ports.Base < 1 {
			return fmt.Errorf("--service-node-port-range=%s: must be a range such as 30000-32767", text)
		}
		o.nodePorts = ports
	}
	if text := run.Flags["event-ttl"]; text != "" {
		ttl, err := time.ParseDuration(text)
		if err != nil || ttl < 0 {
			return fmt.Errorf("--event-ttl=%s: must be a duration such as 1h", text)
		}
		o.eventTTL = &ttl
	}
	p.overrides.Store(o)
	return nil
}

// Override implements kinds.Cluster.Override.
func (p *Components) Override(cluster *kinds.Cluster) {
	o := p.overrides.Load()
	if o.nodePorts != nil {
		cluster.NodePortFirst = o.nodePorts.Base
		cluster.NodePortLast = o.nodePorts.Base + o.nodePorts.Size - 1
	}
	if o.eventTTL != nil {
		cluster.EventTTL = *o.eventTTL
	}
}

// AllowsProfiling is false if the API server's manifest has --profiling=false.
func (p *Components) AllowsProfiling() bool { return p == nil || !p.overrides.Load().noProfiling }
