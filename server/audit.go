package server

import (
	"path/filepath"
	"slices"

	"kuberow/api"
	"kuberow/server/datadir"
	"kuberow/server/settings"
)

// openAuditLog returns nil if auditing is off.
func openAuditLog(life *lifecycle, config *settings.Settings) (*api.Audit, error) {
	path := config.AuditLogPath
	if path == "" || config.AuditPolicyFile == "" { // as upstream, auditing needs both
		return nil, nil
	}
	if path != "-" {
		// This must precede opening the file: closing a descriptor of cluster.db would drop SQLite's locks.
		if usesFile(config, path) {
			return nil, settings.WrongFlag("--audit-log-path=%s: the server uses this file for another purpose", path)
		}
		life.removeOnFailure(path)
	}
	audit, err := api.OpenAudit(path, config.AuditPolicyFile, life.log)
	if err == nil {
		life.onStop(func() error { audit.Close(); return nil })
	}
	return audit, err
}

// usesFile reports whether path is one of the server's data or configuration files, which appending would corrupt.
func usesFile(c *settings.Settings, path string) bool {
	k := c.Keys
	used := append([]string{
		c.Database(), c.Database() + "-wal", c.Database() + "-shm", filepath.Join(c.DataDir, "cluster.lock"),
		c.Kubeconfig(), c.AuditPolicyFile, c.TokenAuthFile, c.OIDC.CAFile, c.AdmissionConfigFile, c.EncryptionConfigFile,
		k.Cert, k.Key, k.ClientCA, k.AccountSigner, k.ProxyCA, k.ProxyCert, k.ProxyKey,
	}, k.Accounts...)
	dir := filepath.Dir(path)
	name := filepath.Base(path)
	return datadir.SameFile(dir, c.PKIDir()) || slices.ContainsFunc(used, func(other string) bool {
		return datadir.SameFile(path, other) ||
			name == filepath.Base(other) && datadir.SameFile(dir, filepath.Dir(other))
	})
}
