package datadir

import (
	"errors"

	"kuberow/internal/base/gitignore"
)

// privateFiles are the files of a data directory that can hold keys or Secrets, and its lock. The user may keep other
// files there, so "*" would be wrong.
var privateFiles = []string{
	"/cluster.db", "/cluster.db-journal", "/cluster.db-shm", "/cluster.db-wal", "/cluster.db.rescued*",
	"/cluster.db.v*-backup*", "/cluster.lock", "/container-files.json", "/container-files/", "/kubeconfig", "/pki/",
	"/restored-volumes/",
	"/.kuberow-*", // temporary files
}

// Ignore keeps Git from staging the cluster in dir, which must exist, and Helm from packaging it.
func Ignore(dir string) error {
	return errors.Join(gitignore.Add(dir, privateFiles...), IgnoreInCharts(dir))
}
