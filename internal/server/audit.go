package server

import (
	"context"
	"path/filepath"
	"slices"

	"kuberow/api"
	"kuberow/internal/datadir"
)

func (a *apiServer) openAuditLog(context.Context) (err error) {
	path := a.config.AuditLogPath
	if path == "" || a.config.AuditPolicyFile == "" { // as upstream, auditing needs both
		return nil
	}
	if path != "-" {
		// This must precede opening the file: closing a descriptor of cluster.db would drop SQLite's locks.
		if a.config.usesFile(path) {
			return wrongFlag("--audit-log-path=%s: the server uses this file for another purpose", path)
		}
		a.removeOnFailure(path)
	}
	if a.audit, err = api.OpenAudit(path, a.config.AuditPolicyFile, a.log); err == nil {
		a.onStop(func() error { a.audit.Close(); return nil })
	}
	return err
}

// usesFile reports whether path is one of the server's data or configuration files, which appending would corrupt.
func (c *Config) usesFile(path string) bool {
	k := c.Keys
	used := append([]string{
		c.database(), c.database() + "-wal", c.database() + "-shm", filepath.Join(c.DataDir, "cluster.lock"),
		c.kubeconfig(), c.AuditPolicyFile, c.TokenAuthFile, c.OIDC.CAFile, c.AdmissionConfigFile, c.EncryptionConfigFile,
		k.Cert, k.Key, k.ClientCA, k.AccountSigner, k.ProxyCA, k.ProxyCert, k.ProxyKey,
	}, k.Accounts...)
	dir, name := filepath.Dir(path), filepath.Base(path)
	return datadir.SameFile(dir, c.pkiDir()) || slices.ContainsFunc(used, func(other string) bool {
		return datadir.SameFile(path, other) ||
			name == filepath.Base(other) && datadir.SameFile(dir, filepath.Dir(other))
	})
}
