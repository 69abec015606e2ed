package cli

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/internal/model/nodeos"
	"kuberow/server"
	"kuberow/server/datadir"
	"kuberow/server/settings"
	"kuberow/simulator/podstore"
)

// podSimulationOf returns the mode of a kuberow cluster on this machine, for the header of a recording. For any other
// cluster it returns the mode that is closest to real containers.
func podSimulationOf(ctx context.Context, config *clientcmdapi.Config) string {
	current := config.Contexts[config.CurrentContext]
	if current == nil {
		return server.SimulateFull
	}
	ephemeral, _ := filepath.Glob(filepath.Join(os.TempDir(), "kuberow-[0-9]*")) // none if the path is no valid pattern
	dir := filepath.Dir(current.LocationOfOrigin)
	for _, candidate := range append(ephemeral, server.DefaultConfig().DataDir) { // the kubeconfig may be a copy
		if servesCluster(candidate, config.Clusters[current.Cluster]) {
			dir = candidate
		}
	}
	db, err := datadir.OpenReadOnly(dir)
	if err != nil {
		return server.SimulateFull
	}
	defer func() { _ = db.Close() }() // it was only read
	var mode string
	// An ephemeral cluster writes its kubeconfig before it stores its mode.
	stored := func(ctx context.Context) (done bool, err error) {
		mode, err = (&podstore.Store{DB: db}).Mode(ctx)
		return mode != "" || !slices.Contains(ephemeral, dir), err
	}
	if wait.PollUntilContextTimeout(ctx, 20*time.Millisecond, 3*time.Second, true, stored) != nil {
		return server.SimulateReady // the default of early releases
	}
	if stored, err := settings.Read(ctx, db); err == nil && stored.HasSystemPods() {
		if stored.Rows[settings.AddOnsSetting] == "" {
			return nodeos.Setting
		}
		return strings.TrimSpace(nodeos.Setting + " " + settings.AddOnsSetting + " " + stored.Rows[nodeos.NamesSetting])
	}
	return cmp.Or(mode, server.SimulateFull)
}

// servesCluster reports whether the kubeconfig in a data directory has the cluster's address and CA.
func servesCluster(dir string, cluster *clientcmdapi.Cluster) bool {
	config, err := clientcmd.LoadFromFile(filepath.Join(dir, "kubeconfig"))
	if err != nil || cluster == nil {
		return false
	}
	for _, own := range config.Clusters {
		if own.Server == cluster.Server && slices.Equal(own.CertificateAuthorityData, cluster.CertificateAuthorityData) {
			return true
		}
	}
	return false
}
