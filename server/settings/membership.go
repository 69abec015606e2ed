package settings

import (
	"cmp"
	"net"
	"net/url"
	"slices"
	"strings"

	"kuberow/sqlstore"
)

// Membership holds etcd's flags for a multi-member cluster. The zero value is a single member.
type Membership struct {
	Name                string
	ListenPeerURL       string
	AdvertisePeerURL    string // ListenPeerURL when ""
	InitialCluster      string // name=url,name=url
	InitialClusterState string // new, existing
	Join                string // a token
	ForceNewCluster     bool   // remove all other members

	PeerListener net.Listener // already open at ListenPeerURL, or nil
}

// IsPeerURL reports whether text has the form https://ADDRESS:PORT.
func IsPeerURL(text string) bool {
	u, err := url.Parse(text)
	return err == nil && u.Scheme == "https" && u.Port() != ""
}

func (m *Membership) validate() error {
	const form = "must have the form https://ADDRESS:PORT"
	switch {
	case m.ListenPeerURL != "" && !IsPeerURL(m.ListenPeerURL):
		return WrongFlag("--listen-peer-urls=%s: %s", m.ListenPeerURL, form)
	case m.AdvertisePeerURL != "" && !IsPeerURL(m.AdvertisePeerURL):
		return WrongFlag("--initial-advertise-peer-urls=%s: %s", m.AdvertisePeerURL, form)
	case m.InitialClusterState != "" && m.InitialClusterState != "new" && m.InitialClusterState != "existing":
		return WrongFlag("--initial-cluster-state=%s: must be new or existing", m.InitialClusterState)
	case (m.InitialCluster != "" || m.Join != "") && m.ListenPeerURL == "":
		return WrongFlag("--initial-cluster and --join require --listen-peer-urls")
	case m.InitialCluster != "" && m.Join != "":
		return WrongFlag("--join=... cannot be combined with --initial-cluster")
	}
	_, err := m.Founders()
	return err
}

// Founders parses --initial-cluster. IDs follow the order of the names, so that all members agree on them.
func (m *Membership) Founders() (all []sqlstore.Member, err error) {
	if m.InitialCluster == "" {
		return nil, nil
	}
	for part := range strings.SplitSeq(m.InitialCluster, ",") {
		name, at, _ := strings.Cut(part, "=")
		if name == "" || !IsPeerURL(at) {
			return nil, WrongFlag("--initial-cluster: %q is not NAME=https://ADDRESS:PORT", part)
		}
		all = append(all, sqlstore.Member{Name: name, PeerURL: at})
	}
	slices.SortFunc(all, func(a, b sqlstore.Member) int { return cmp.Compare(a.Name, b.Name) })
	for i := range all {
		all[i].ID = uint64(i + 1)
	}
	if !slices.ContainsFunc(all, func(founder sqlstore.Member) bool { return founder.Name == m.Name }) {
		return nil, WrongFlag("--initial-cluster has no member %q; set --name to one of its members", m.Name)
	}
	return all, nil
}
