package server

import (
	"context"
	"os"
	"path/filepath"
	"slices"

	"kuberow/api"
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
		c.kubeconfig(), c.AuditPolicyFile, c.TokenAuthFile, c.OIDC.CAFile, c.AdmissionConfigFile,
		k.Cert, k.Key, k.ClientCA, k.AccountSigner, k.ProxyCA, k.ProxyCert, k.ProxyKey,
	}, k.Accounts...)
	dir, name := filepath.Dir(path), filepath.Base(path)
	return sameFile(dir, c.pkiDir()) || slices.ContainsFunc(used, func(other string) bool {
		return sameFile(path, other) || name == filepath.Base(other) && sameFile(dir, filepath.Dir(other))
	})
}

func sameFile(a, b string) bool {
	first, errA := os.Stat(a)
	second, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(first, second)
}
