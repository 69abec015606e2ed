package scenario

import (
	"context"
	"fmt"
	"strings"

	"kuberow/walkthrough/classroom/scenario/format"
)

// The allocatable resources of Killercoda's nodes. Students calculate requests from them, and checks expect the result.
const (
	controlPlaneSize = "cpu=1,memory=2097536Ki"
	workerSize       = "cpu=1,memory=1846656Ki"
	largeSize        = "cpu=1,memory=4Gi"
)

// hostFile has a node's URL, in which scripts replace the word PORT.
const hostFile = "/etc/killercoda/host"

func nodeNames(s *format.Scenario) []string {
	if s.HasWorker() {
		return []string{format.ControlPlane, format.Worker}
	}
	return []string{format.ControlPlane}
}

// nodeCapacity returns the values of --node-capacity, in which workers come first.
func nodeCapacity(s *format.Scenario) []string {
	switch {
	case strings.Contains(strings.ToUpper(s.Image), "4GB"):
		return []string{largeSize}
	case s.HasWorker():
		return []string{workerSize, controlPlaneSize}
	}
	return []string{controlPlaneSize}
}

// writeHostFiles uses the addresses that replace {{TRAFFIC_HOST1_80}} in a page.
func (c *cluster) writeHostFiles(ctx context.Context, s *format.Scenario) error {
	for _, node := range nodeNames(s) {
		if _, err := c.exec(ctx, node, writeCommand(hostFile), []byte("http://"+node+":PORT\n")); err != nil {
			return fmt.Errorf("write %s on %s: %w", hostFile, node, err)
		}
	}
	return nil
}
