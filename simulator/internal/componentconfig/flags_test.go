package componentconfig

import (
	"fmt"
	"strings"
	"testing"
)

func TestFlags(t *testing.T) {
	for line, want := range map[string]string{
		"kubelet --protect-kernel-defaults --event-qps 5":         "map[event-qps:5 protect-kernel-defaults:true]",
		"kubelet --anonymous_auth=0 -v=2":                         "map[anonymous-auth:false v:2]",
		"kubelet --anonymous-auth false":                          `does not take any arguments, got "false"`,
		"kubelet --config":                                        "flag needs an argument: --config",
		"kube-apiserver --tls-curve-preferences=29":               "map[tls-curve-preferences:29]",
		"kube-apiserver --audit-log-maxage=week":                  `invalid argument "week"`,
		"kube-apiserver --event-ttl=5":                            "missing unit",
		"kube-controller-manager --controllers=a --controllers=b": "map[controllers:a,b]",
		"kube-scheduler --bind-address=1.2.3":                     `invalid argument "1.2.3"`,
		"kube-scheduler --max-pods=1":                             "unknown flag: --max-pods",
		"etcd --auto-tls --snapshot-count=10000":                  "map[auto-tls:true snapshot-count:10000]",
	} {
		words := strings.Fields(line)
		if got := fmt.Sprint(ParseFlags(words[0], words[1:])); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", line, got, want)
		}
	}
}
