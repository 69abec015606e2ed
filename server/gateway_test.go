package server

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/server/hostnet"
)

func TestBusyNodePort(t *testing.T) {
	busy, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer busy.Close()
	for seed, wantEvents := range map[string]bool{"": true, "seed": false} {
		config := testConfig(t.TempDir())
		config.Controllers = []string{"host-ports"}
		config.Deterministic = seed
		config.ServiceNodePortRange = "1024-65535"
		core := clientOf(t, mustStart(t, config)).CoreV1()
		port := corev1.ServicePort{Port: 80, NodePort: int32(busy.Addr().(*net.TCPAddr).Port)}
		_, err := core.Services("default").Create(t.Context(), &corev1.Service{
			ObjectMeta: metav1.ObjectMeta{Name: "web"},
			Spec:       corev1.ServiceSpec{Type: corev1.ServiceTypeNodePort, Ports: []corev1.ServicePort{port}},
		}, metav1.CreateOptions{})
		must(t, err)
		asWanted := func(ctx context.Context) (bool, error) {
			events, err := core.Events("default").List(ctx, metav1.ListOptions{FieldSelector: "reason=PortUnavailable"})
			return err == nil && (len(events.Items) > 0) == wantEvents, err
		}
		must(t, wait.PollUntilContextTimeout(t.Context(), 20*time.Millisecond, time.Minute, true, asWanted))

		var urls []hostnet.URL
		body, err := core.RESTClient().Post().AbsPath(URLsPath).Param("service", "web").DoRaw(t.Context())
		must(t, errors.Join(err, json.Unmarshal(body, &urls)))
		if len(urls) != 1 || urls[0].URL == "http://"+busy.Addr().String() {
			t.Errorf("got %v, want a URL with a free port", urls)
		}
	}
}

func TestUnenforcedPolicyWarns(t *testing.T) {
	c := mustStart(t, testConfig(t.TempDir()))
	c.api.pods.PolicyError = func() error { return errors.New("no\nnftables") }
	result := clientOf(t, c).NetworkingV1().RESTClient().Post().Namespace("default").Resource("networkpolicies").
		Body(&networkingv1.NetworkPolicy{ObjectMeta: metav1.ObjectMeta{Name: "deny"}}).Do(t.Context())
	must(t, result.Error())
	var got []string
	for _, warning := range result.Warnings() {
		got = append(got, warning.Text)
	}
	if !slices.Equal(got, []string{"this NetworkPolicy is not enforced: no nftables"}) {
		t.Errorf("got warnings %q", got)
	}
}
