package varying

import (
	"fmt"
	"net/netip"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

// This file knows where the cluster puts the values that it chooses. Whether it did, or a client asked for the value,
// is for the caller to decide: by who mentioned it first.

// A Role is the kind of value that the cluster assigns.
type Role int

// The roles. The zero value is for any other field.
const (
	ClusterIP Role = iota + 1
	Address        // of a pod, node, endpoint or load balancer
	NodePort
	ContainerID
	NodeName
	TokenVolume
)

// TokenVolumePrefix is the one that the ServiceAccount admission plugin uses.
const TokenVolumePrefix = "kube-api-access-"

// roles has the names of fields, and of the columns of tables.
var roles = map[string]Role{
	"clusterIP": ClusterIP, "clusterIPs": ClusterIP, "Cluster-IP": ClusterIP,
	"podIP": Address, "hostIP": Address, "ip": Address, "addresses": Address,
	"IP": Address, "External-IP": Address, "Address": Address,
	"nodePort": NodePort, "healthCheckNodePort": NodePort, "containerID": ContainerID,
	"nodeName": NodeName, "Node": NodeName, "name": TokenVolume,
}

// An Assigned is a value that the cluster may have chosen.
type Assigned struct {
	Role   Role
	Value  string
	Field  string         // its name; an item has that of its list
	Parent string         // the name of the field that contains it
	Holder map[string]any // the value of that field
}

// RoleOf takes the name of a field or column, and its value.
func RoleOf(name, value string) Role {
	role := roles[name]
	switch role {
	case ClusterIP, Address:
		if address, err := netip.ParseAddr(value); err != nil || address.IsLoopback() {
			return 0
		}
	case TokenVolume:
		if !IsGeneratedName(value, TokenVolumePrefix) {
			return 0
		}
	}
	if value == "" || value == "<none>" {
		return 0
	}
	return role
}

// FindAssigned searches a decoded pod, Service, Ingress, Event or list of endpoints.
func FindAssigned(object any) []Assigned { return findAssigned(nil, Assigned{}, object) }

func findAssigned(all []Assigned, at Assigned, v any) []Assigned {
	switch v := v.(type) {
	case map[string]any:
		for name, field := range v {
			all = findAssigned(all, Assigned{Field: name, Parent: at.Field, Holder: v}, field)
		}
	case []any:
		for _, item := range v {
			all = findAssigned(all, at, item)
		}
	case nil:
	default:
		if roles[at.Field] == 0 {
			return all
		}
		at.Value = fmt.Sprint(v)
		if at.Role = RoleOf(at.Field, at.Value); at.Role != 0 {
			all = append(all, at)
		}
	}
	return all
}

var generatedSuffix = lazyregexp.New(`^[bcdfghjklmnpqrstvwxz2456789]{5}$`)

// IsGeneratedName takes a name and the object's generateName. The pods of a StatefulSet have both, but ordinary names.
func IsGeneratedName(name, prefix string) bool {
	const longestPrefix = 58
	suffix, found := strings.CutPrefix(name, prefix[:min(len(prefix), longestPrefix)])
	return prefix != "" && found && generatedSuffix().MatchString(suffix)
}
