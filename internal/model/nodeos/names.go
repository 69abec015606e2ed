package nodeos

import (
	"net/netip"
	"slices"
	"strconv"

	"kuberow/internal/model/netmodel"
)

// NamesSetting is the row of the table setting that remembers --node-names.
const NamesSetting = "node-names"

// APIPort is the API server's port on the control plane node.
const APIPort = "6443"

// ServerURL returns the API server's address in the nodes' kubeconfigs.
func ServerURL(controlPlane string) string { return "https://" + controlPlane + ":" + APIPort }

// ControlPlane returns the name of the control plane node.
func (c *Config) ControlPlane() string { return c.Names[len(c.Names)-1] }

// Address returns the address of a node, given Config.Names. It depends on the node's position, so the first worker
// has that of node-1 whatever its name.
func Address(names []string, node string) netip.Addr {
	switch i := slices.Index(names, node); {
	case i == len(names)-1:
		node = ControlPlane
	case i >= 0:
		node = "node-" + strconv.Itoa(i+1)
	}
	return netmodel.NodeAddress(node)
}
