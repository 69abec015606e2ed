package kubeletclient

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/url"
)

// maxSummary bounds what a node can make the server read. A pod takes about 2 KB.
const maxSummary = 16 << 20

// Summary is part of the response of /stats/summary. Unlike /metrics/resource, it has CPU rates, so one request is
// enough and nothing has to be scraped in the background.
type Summary struct {
	Node Usage
	Pods []struct {
		PodRef     struct{ Namespace, Name string } // a static pod's UID differs from that of its mirror pod
		Containers []ContainerUsage
	}
}

// ContainerUsage is the usage of one container.
type ContainerUsage struct {
	Name string
	Usage
}

// Usage is one measurement. The pointers are nil until the kubelet has measured.
type Usage struct {
	CPU    struct{ UsageNanoCores *int64 }
	Memory struct{ WorkingSetBytes *int64 }
}

// Summary returns the CPU and memory usage of a node and its pods.
func (c *Client) Summary(ctx context.Context, node string) (*Summary, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*c.Timeout)
	defer cancel()
	body, err := c.get(ctx, node, url.URL{Path: "/stats/summary", RawQuery: "only_cpu_and_memory=true"}, false)
	if err != nil {
		return nil, err
	}
	defer func() { _ = body.Close() }()
	var summary Summary
	if err := json.NewDecoder(io.LimitReader(body, maxSummary)).Decode(&summary); err != nil {
		return nil, fmt.Errorf("read the statistics of node %s: %w", node, err)
	}
	return &summary, nil
}
