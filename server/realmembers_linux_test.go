package server

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

func TestEveryMemberIsListedAndServesLogs(t *testing.T) {
	const slice = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes"
	const flags = " --kubelet-timeout=1m --name=first --listen-peer-urls=https://127.0.0.1:0"
	leader := startWith(t, t.TempDir(), "--container-runtime=none"+flags+advertised)
	<-leader.ready
	// The members share a port, so they need different loopback addresses, which only Linux has by default.
	members := []*Cluster{leader}
	for _, n := range []string{"2", "3"} {
		config := configWith(t, t.TempDir(), fmt.Sprintf(
			"--kubelet-timeout=1m --bind-address=127.0.0.%s --advertise-address=192.0.2.%[1]s --secure-port=%d",
			n, leader.api.port))
		_, config.Membership = leader.invite(t, "m"+n)
		members = append(members, mustStart(t, config))
	}
	api := addWebPod(t, leader, startKubelet(t, leader))
	for _, m := range members {
		rawAPIOf(t, m).await(webPod+"/log", "log ")
		streamBoth(t, m, "/exec?command=ls", "ls < input")
	}
	awaitEndpoints := func(want int) {
		t.Helper()
		must(t, wait.PollUntilContextTimeout(t.Context(), 50*time.Millisecond, 2*time.Minute, true,
			func(ctx context.Context) (bool, error) {
				body, _ := api.Get().AbsPath(slice).DoRaw(ctx)
				return strings.Count(string(body), `"192.0.2.`) == want, nil
			}))
	}
	awaitEndpoints(3)
	must(t, members[2].Stop())
	awaitEndpoints(2)
}
