// Other API servers: their group versions stand among this one's own, ranked by their APIServices.
package discovery

import (
	"cmp"
	"math"
	"slices"

	apidiscoveryv2 "k8s.io/api/apidiscovery/v2"
	"k8s.io/apimachinery/pkg/version"
)

// Others knows who serves what this server does not.
type Others interface {
	// Epoch moves with every change of Versions.
	Epoch() int64
	// Versions lists every group version that has an APIService; none while this server serves them all.
	Versions() []Version
}

// Version is a group version, and how its APIService ranks it.
type Version struct {
	Group, Version                 string
	GroupPriority, VersionPriority int32
	// Elsewhere is what another server serves; nil for this one.
	Elsewhere *apidiscoveryv2.APIVersionDiscovery
}

// aggregator is the group that comes first, whatever anybody's priority is. It has no APIService.
const aggregator = "apiregistration.k8s.io"

// join adds the versions that are served elsewhere, and orders groups and versions by their ranks.
func join(own []*group, versions []Version) []*group {
	if len(versions) == 0 {
		return own
	}
	groupRank, versionRank := map[string]int32{aggregator: math.MaxInt32}, map[[2]string]int32{}
	for _, v := range versions {
		groupRank[v.Group] = max(groupRank[v.Group], v.GroupPriority)
		versionRank[[2]string{v.Group, v.Version}] = v.VersionPriority
		if v.Elsewhere == nil {
			continue
		}
		g := find(own, v.Group)
		if g == nil {
			g = &group{name: v.Group}
			own = append(own, g)
		}
		if g.elsewhere == nil {
			g.elsewhere = map[string]*apidiscoveryv2.APIVersionDiscovery{}
		}
		g.elsewhere[v.Version] = v.Elsewhere
		g.addVersion(v.Version)
	}
	if !slices.ContainsFunc(versions, func(v Version) bool { return v.GroupPriority != 0 }) {
		return own // versions without an APIService come last and change no order
	}
	slices.SortStableFunc(own, func(a, b *group) int {
		return cmp.Or(cmp.Compare(groupRank[b.name], groupRank[a.name]), cmp.Compare(a.name, b.name))
	})
	for _, g := range own {
		slices.SortStableFunc(g.versions, func(a, b string) int {
			return cmp.Or(cmp.Compare(versionRank[[2]string{g.name, b}], versionRank[[2]string{g.name, a}]), version.CompareKubeAwareVersionStrings(b, a))
		})
	}
	return own
}
