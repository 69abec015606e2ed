package datadir

import (
	"fmt"
	"strconv"

	"kuberow/docker"
)

// DockerLabel is the label of everything that the cluster of a data directory
// owns in a Docker engine: docker ps --filter label=...
func DockerLabel(dir string) (string, error) {
	db, err := OpenToRead(dir)
	if err != nil {
		return "", err
	}
	defer db.Close()
	var id int64
	if err := db.Get(&id, "SELECT cluster_id FROM store"); err != nil {
		return "", fmt.Errorf("read the cluster ID: %w", err)
	}
	return docker.LabelCluster + "=" + DockerName(id), nil
}

// DockerName is the cluster's ID as labels hold it.
func DockerName(id int64) string { return strconv.FormatUint(uint64(id), 16) }
