package nettools

import (
	"fmt"
	"slices"
	"strings"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/options"
)

// gateway is the next hop of every packet. As with Calico, a pod has a /32 address, and no interface has this one.
const gateway = "169.254.1.1"

// ip shows a pod's addresses, links and routes. It cannot change them.
func ip(p *kernel.Process) int {
	o := options.Parse(p, p.Args[1:], options.Leading+"4")
	addr := network.HostOf(p).Addr
	if len(o.Operands) == 0 {
		fmt.Fprintln(p.Stderr(), "Usage: ip [-4] address|link|route [show] [[dev] NAME]")
		return 1
	}
	object := o.Operands[0]
	rest := o.Operands[1:]
	if len(rest) > 0 && isShowVerb(rest[0]) {
		rest = slices.DeleteFunc(rest[1:], func(word string) bool { return word == "dev" })
	} else if len(rest) > 0 {
		object = "change"
	}
	addresses := strings.HasPrefix("address", object)
	listsDevices := addresses || strings.HasPrefix("link", object)
	switch {
	case addr.Is4() && strings.HasPrefix("route", object) && len(rest) == 0:
		p.Printf("default via %s dev eth0\n%[1]s dev eth0 scope link\n", gateway)
		return 0
	case !addr.Is4() || !listsDevices || len(rest) > 1:
		return p.NotSimulated("ip %s", strings.Join(o.Operands, " "))
	case len(rest) == 1 && rest[0] != "lo" && rest[0] != "eth0":
		return p.Errorf("can't find device '%s'", rest[0])
	}
	mac := strings.ReplaceAll(fmt.Sprintf("0a 58 % x", addr.AsSlice()), " ", ":")
	for i, device := range []struct{ name, state, link, inet string }{
		{"lo", "<LOOPBACK,UP,LOWER_UP> mtu 65536 qdisc noqueue state UNKNOWN",
			"loopback 00:00:00:00:00:00 brd 00:00:00:00:00:00", "127.0.0.1/8 scope host"},
		{"eth0", "<BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP",
			"ether " + mac + " brd ff:ff:ff:ff:ff:ff", addr.String() + "/32 scope global"},
	} {
		head := fmt.Sprintf("%d: %s: %s", i+1, device.name, device.state)
		inet := "    inet " + device.inet + " " + device.name + "\n       valid_lft forever preferred_lft forever"
		text := head + "\n    link/" + device.link
		switch {
		case len(rest) == 1 && rest[0] != device.name:
			continue
		case addresses && o.Has("4"):
			text = head + "\n" + inet
		case addresses:
			text += "\n" + inet
		}
		p.Printf("%s\n", text)
	}
	return 0
}

// isShowVerb reports whether word is show or list, which ip lets the user abbreviate.
func isShowVerb(word string) bool {
	return strings.HasPrefix("show", word) || strings.HasPrefix("list", word) || word == "ls"
}
