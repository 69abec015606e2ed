package play

import (
	"errors"

	"kuberow/server"
	"kuberow/server/datadir"
)

// Attach returns a desk for a cluster that already runs in dir/.kuberow. dir must be absolute.
// The cluster stops when the desk is closed, or if Attach fails.
func Attach(dir string, cluster *server.Cluster) (*Desk, error) {
	reader, err := datadir.OpenReadOnly(cluster.DataDir())
	d := &Desk{dir: dir, members: []*member{{Cluster: cluster, reader: reader}}}
	if err == nil {
		err = d.layOut("")
	}
	if err != nil {
		return nil, errors.Join(err, d.Close())
	}
	return d, nil
}
