package datadir

import (
	"context"
	"fmt"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"

	"kuberow/api/etcd"
)

// EtcdClient says how to reach an etcd, in the words of etcdctl's flags.
type EtcdClient struct {
	Endpoints             []string
	CACert, Cert, CertKey string

	DropVirtual bool // see dropvirtual.go
}

// ExportEtcd writes the objects of dir into an etcd, and says how many there were.
func ExportEtcd(ctx context.Context, dir string, c EtcdClient) (int, error) {
	db, err := openCurrent(ctx, newestDatabase(ctx, dir), queryOnly)
	if err != nil {
		return 0, err
	}
	defer db.Close()
	config := clientv3.Config{Context: ctx, Endpoints: c.Endpoints, DialTimeout: 10 * time.Second}
	if c.CACert != "" || c.Cert != "" {
		files := transport.TLSInfo{TrustedCAFile: c.CACert, CertFile: c.Cert, KeyFile: c.CertKey}
		if config.TLS, err = files.ClientConfig(); err != nil {
			return 0, fmt.Errorf("read --cacert, --cert and --key: %w", err)
		}
	}
	client, err := clientv3.New(config)
	if err != nil {
		return 0, fmt.Errorf("connect to etcd: %w", err)
	}
	defer client.Close()
	probe, cancel := context.WithTimeout(ctx, config.DialTimeout) // the client retries forever otherwise
	defer cancel()
	if _, err := client.Get(probe, "/registry/", clientv3.WithCountOnly()); err != nil {
		return 0, fmt.Errorf("connect to etcd at %v: %w", c.Endpoints, err)
	}
	if !c.DropVirtual {
		return etcd.Export(ctx, db.DB, client)
	}
	virtual, err := findVirtual(ctx, db.DB)
	if err != nil {
		return 0, err
	}
	return etcd.ExportEdited(ctx, db.DB, client, virtual.drop)
}

// HasVirtualObjects reports whether dir has nodes or storage that only kuberow serves.
func HasVirtualObjects(ctx context.Context, dir string) bool {
	db, err := openCurrent(ctx, newestDatabase(ctx, dir), queryOnly)
	if err != nil {
		return false
	}
	defer func() { _ = db.Close() }()
	virtual, _ := findVirtual(ctx, db.DB) // the export reports errors
	return len(virtual.nodes)+len(virtual.classes) > 0
}
