package datadir

// ImportedSetting names the row of the setting table that marks an imported cluster. Its value describes the
// source. Forks inherit it.
const ImportedSetting = "imported-from"

// Create gives dir a new cluster.db, which build writes in a private temporary directory. It fails if dir already
// holds a cluster.
func Create(dir string, build func(path string) error) error { return createDatabase(dir, build) }
