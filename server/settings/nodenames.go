package settings

import (
	"net"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/validate/content"
	"k8s.io/apimachinery/pkg/util/validation"

	"kuberow/internal/model/nodeos"
)

// ControlPlaneNode returns the name of the node that --system-pods adds.
func (s *Settings) ControlPlaneNode() string {
	if len(s.NodeNames) > 0 {
		return s.NodeNames[0]
	}
	return nodeos.ControlPlane
}

func (f *Flags) validateNodeNames() error {
	for i, name := range f.NodeNames {
		// The name is also the value of the label kubernetes.io/hostname.
		problems := append(validation.IsDNS1123Subdomain(name), content.IsLabelValue(name)...)
		switch {
		case len(problems) > 0:
			return WrongFlag("--node-names: %q is not a valid name: %s", name, problems[0])
		case name == "localhost" || net.ParseIP(name) != nil:
			return WrongFlag("--node-names: %q would not resolve to its node", name)
		case slices.Contains(f.NodeNames[:i], name):
			return WrongFlag("--node-names: %q is given twice", name)
		}
	}
	return nil
}

// completeNodeNames keeps the names of an existing cluster, because its files and pods belong to them.
func (s *Settings) completeNodeNames() error {
	given := strings.Join(s.NodeNames, ",")
	stored := s.Stored.Rows[nodeos.NamesSetting]
	hasNodes := s.Stored.HasSystemPods() || s.Stored.Runtime.Name != ""
	switch {
	case given == "" && (stored == "" || !s.SystemPods):
		return nil
	case given == "":
		s.NodeNames = strings.Split(stored, ",")
	case !s.SystemPods:
		return WrongFlag("--node-names requires --system-pods")
	case stored == "" && hasNodes:
		return WrongFlag("--node-names: the nodes in %s cannot be renamed; choose another --data-dir", s.DataDir)
	case stored != "" && !strings.HasPrefix(given+",", stored+","):
		return WrongFlag("--node-names=%s: the cluster in %s has the nodes %s; you can only add names after those",
			given, s.DataDir, stored)
	}
	workers := len(s.NodeNames) - 1
	if s.given("nodes") && s.Nodes != workers {
		return WrongFlag("--nodes=%d contradicts --node-names=%s", s.Nodes, strings.Join(s.NodeNames, ","))
	}
	s.Nodes = workers
	return s.validateNodeNames()
}
