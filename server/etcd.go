package server

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/jmoiron/sqlx"
	"github.com/spf13/pflag"

	"kuberow/api/etcd"
	"kuberow/internal/base/textfile"
	"kuberow/raftlog"
	"kuberow/server/datadir"
	"kuberow/server/logging"
	"kuberow/server/settings"
	"kuberow/sqlstore"
	"kuberow/tables"
)

// The store alone, for whoever brings an API server or needs an etcd.

// EtcdConfig is what the flags of kuberow etcd set. Their names and meanings are etcd's.
type EtcdConfig struct {
	DataDir          string
	UnsafeNoFsync    bool
	Name             string
	ListenClientURLs []string
	AdvertiseURLs    []string
	PeerURLs         []string
	InitialCluster   []string

	CertFile, KeyFile, TrustedCAFile string
	ClientCertAuth                   bool

	MaxRequestBytes, MaxTxnOps int
	QuotaBytes                 int64
	NotifyInterval             time.Duration
	CompactionMode             string
	CompactionRetention        string
	RetainRevisions            int64
	StorageMediaType           string

	Logger *slog.Logger
	Beyond http.Handler // see etcd.Options
}

// protobufType and jsonType are the values of --storage-media-type.
const (
	protobufType = "application/vnd.kubernetes.protobuf"
	jsonType     = "application/json"
)

// AddFlags lets a command line change c.
func (c *EtcdConfig) AddFlags(f *pflag.FlagSet) {
	f.StringVar(&c.DataDir, "data-dir", "default.etcd", "Directory for cluster.db")
	f.BoolVar(&c.UnsafeNoFsync, "unsafe-no-fsync", false,
		"Disable fsync; a power failure may lose recent writes or corrupt the database")
	f.StringVar(&c.Name, "name", "default", "Name of this member")
	f.StringSliceVar(&c.ListenClientURLs, "listen-client-urls", []string{"http://localhost:2379"},
		"URLs to listen on for clients; port 0 picks a free port")
	f.StringSliceVar(&c.AdvertiseURLs, "advertise-client-urls", nil,
		"Client URLs to advertise (default: --listen-client-urls)")
	f.StringSliceVar(&c.PeerURLs, "initial-advertise-peer-urls", []string{"http://localhost:2380"},
		"Peer URLs to report in the member list; nothing listens on them")
	f.StringVar(&c.CertFile, "cert-file", "", "Serving certificate for https URLs")
	f.StringVar(&c.KeyFile, "key-file", "", "Private key for --cert-file")
	f.StringVar(&c.TrustedCAFile, "trusted-ca-file", "", "CA certificates used to verify clients")
	f.BoolVar(&c.ClientCertAuth, "client-cert-auth", false, "Require a client certificate signed by --trusted-ca-file")
	f.IntVar(&c.MaxRequestBytes, "max-request-bytes", 3<<19, "Maximum request size in bytes")
	f.IntVar(&c.MaxTxnOps, "max-txn-ops", 128, "Maximum number of operations per transaction")
	f.Int64Var(&c.QuotaBytes, "quota-backend-bytes", 0,
		"Size of cluster.db above which writes fail until data is deleted; 0 means no limit")
	f.DurationVar(&c.NotifyInterval, "watch-progress-notify-interval", 10*time.Minute,
		"Interval between progress notifications for idle watches that request them")
	f.StringVar(&c.CompactionMode, "auto-compaction-mode", "periodic",
		"Unit of --auto-compaction-retention: periodic (a duration) or revision (a count)")
	f.StringVar(&c.CompactionRetention, "auto-compaction-retention", "0",
		"History to keep, such as 30m, or 1 for one hour; with 0, only --retain-revisions applies")
	f.Int64Var(&c.RetainRevisions, "retain-revisions", 100_000,
		"Number of revisions to keep, up to 256 MB; -1 keeps all")
	f.StringVar(&c.StorageMediaType, "storage-media-type", protobufType,
		"Encoding of returned Kubernetes objects: "+protobufType+" or "+jsonType)
	f.DurationVar(&c.NotifyInterval, "experimental-watch-progress-notify-interval", 10*time.Minute,
		"Former name of --watch-progress-notify-interval")
	f.Lookup("experimental-watch-progress-notify-interval").Hidden = true
	f.StringSliceVar(&c.InitialCluster, "initial-cluster", nil, "Members, as NAME=URL; only one is supported")
	f.Lookup("initial-cluster").Hidden = true
	for _, name := range []string{"listen-peer-urls", "peer-cert-file", "peer-key-file", "peer-trusted-ca-file", "peer-client-cert-auth", "initial-cluster-state",
		"initial-cluster-token", "heartbeat-interval", "election-timeout", "snapshot-count", "log-level", "logger", "log-outputs"} {
		f.String(name, "", "Ignored: there is one member, and it logs to standard error")
		f.Lookup(name).Hidden = true
	}
	f.Lookup("peer-client-cert-auth").NoOptDefVal = "true"
}

// compaction reads the flags of it: how many revisions are kept, or for how long.
func (c *EtcdConfig) compaction() (revisions int64, period time.Duration, err error) {
	wrong := settings.WrongFlag(
		"--auto-compaction-retention=%s: must be a number of revisions, or in periodic mode a duration such as 30m",
		c.CompactionRetention)
	n, err := strconv.ParseInt(c.CompactionRetention, 10, 64)
	switch {
	case c.CompactionMode != "periodic" && c.CompactionMode != "revision":
		return 0, 0, settings.WrongFlag("--auto-compaction-mode=%s: must be periodic or revision", c.CompactionMode)
	case err == nil && n < 0, err != nil && c.CompactionMode == "revision":
		return 0, 0, wrong
	case err == nil && n == 0:
		return c.RetainRevisions, 0, nil
	case c.CompactionMode == "revision":
		return n, 0, nil
	case err == nil:
		return c.RetainRevisions, time.Duration(n) * time.Hour, nil
	}
	if period, err = time.ParseDuration(c.CompactionRetention); err != nil || period <= 0 {
		return 0, 0, wrong
	}
	return c.RetainRevisions, period, nil
}

// tls is what https needs, nil without a certificate.
func (c *EtcdConfig) tls() (*tls.Config, error) {
	if c.CertFile == "" && c.KeyFile == "" {
		for _, text := range c.ListenClientURLs {
			if at, err := settings.ParseClientURL(text); err == nil && at.TLS {
				return nil, settings.WrongFlag("--listen-client-urls=%s: https requires --cert-file and --key-file", text)
			}
		}
		return nil, nil
	}
	cert, certErr := textfile.Read(c.CertFile)
	key, keyErr := textfile.Read(c.KeyFile)
	pair, err := tls.X509KeyPair(cert, key)
	if err := cmp.Or(certErr, keyErr, err); err != nil {
		return nil, fmt.Errorf("read --cert-file and --key-file: %w", err)
	}
	config := &tls.Config{MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{pair}}
	if c.TrustedCAFile != "" {
		text, err := textfile.Read(c.TrustedCAFile)
		if err != nil {
			return nil, fmt.Errorf("read --trusted-ca-file: %w", err)
		}
		config.ClientCAs = x509.NewCertPool()
		if !config.ClientCAs.AppendCertsFromPEM(text) {
			return nil, settings.WrongFlag("--trusted-ca-file=%s: no certificate found", c.TrustedCAFile)
		}
	}
	if c.TrustedCAFile != "" || c.ClientCertAuth { // a CA without --client-cert-auth asks for certificates as well, as etcd does
		config.ClientAuth = tls.RequireAndVerifyClientCert
	}
	return config, nil
}

// RunEtcd is the whole process of kuberow etcd. It calls ready with its URLs as soon as clients are answered, and returns when ctx has ended or the
// database cannot go on.
func RunEtcd(ctx context.Context, c EtcdConfig, ready func(urls []string)) (err error) {
	revisions, period, err := c.compaction()
	if err != nil {
		return err
	}
	if c.StorageMediaType != protobufType && c.StorageMediaType != jsonType {
		return settings.WrongFlag("--storage-media-type=%s: must be %s or %s", c.StorageMediaType, protobufType, jsonType)
	}
	if len(c.InitialCluster) > 1 {
		return settings.WrongFlag("--initial-cluster=%s: kuberow etcd supports only one member",
			strings.Join(c.InitialCluster, ","))
	}
	config, err := c.tls()
	if err != nil {
		return err
	}
	log := cmp.Or(c.Logger, slog.Default())
	logging.QuietLibraries(log)
	life := &lifecycle{log: log, failed: make(chan struct{})}
	defer func() { err = cmp.Or(err, life.stop()) }()
	path := filepath.Join(c.DataDir, "cluster.db")
	if err := cmp.Or(sqlstore.CheckUnlocked(path), datadir.CheckFinished(c.DataDir)); err != nil {
		return err
	}
	var endpoints etcdListeners
	if err := endpoints.bind(ctx, life, c.ListenClientURLs); err != nil {
		return err
	}
	store, err := sqlstore.Open(ctx, sqlstore.Options{
		Path: path, Logger: log, NoSync: c.UnsafeNoFsync,
		Fields:    datadir.FieldsOf,
		OnFailure: func(err error) { life.fail("the database is no longer writable", err) },
	})
	if err != nil {
		return err
	}
	life.onStop(store.Close)
	if err := keepOutOfGit(life, store, c.DataDir); err != nil {
		return err
	}
	options := raftlog.Options{Logger: log, RetainRevisions: revisions}
	node, err := raftlog.Start(context.WithoutCancel(ctx), store, options)
	if err != nil {
		return err
	}
	life.onStop(node.Stop)
	err = endpoints.serve(ctx, life, etcd.Options{
		Store: store, Log: node, Clock: time.Now, Logger: log, Name: c.Name, Beyond: c.Beyond,
		ClientURLs: c.AdvertiseURLs, PeerURLs: c.PeerURLs, JSON: c.StorageMediaType == jsonType,
		MaxRequest: c.MaxRequestBytes, MaxTxnOps: c.MaxTxnOps, Quota: c.QuotaBytes, NotifyInterval: c.NotifyInterval,
	}, config)
	if err != nil {
		return err
	}
	ready(endpoints.urls)
	err = store.WithWriter(ctx, func(ctx context.Context, db *sqlx.Conn) error {
		return tables.Installer{Log: log}.Install(ctx, db) // for readers of the file
	})
	if ctx.Err() != nil {
		// Interrupted so early, the next start makes them.
		return nil
	}
	if err != nil {
		return err
	}
	if period > 0 {
		life.spawn(func(ctx context.Context) { compactPeriodically(ctx, store, node, period, log) })
	}
	select {
	case <-ctx.Done():
	case <-life.failed:
	}
	return life.failure()
}

// compactPeriodically gives up what is older than a period, looking ten times in it.
func compactPeriodically(ctx context.Context, store *sqlstore.Store, node *raftlog.Node, period time.Duration, log *slog.Logger) {
	tick := time.NewTicker(max(period/10, time.Millisecond))
	defer tick.Stop()
	var seen []int64 // the revisions of the last looks
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if seen = append(seen, store.Revision()); len(seen) <= 10 {
			continue
		}
		old := seen[0]
		seen = seen[1:]
		if old <= store.CompactRevision() {
			continue
		}
		_, err := node.Propose(ctx, &sqlstore.Command{
			Request: sqlstore.Request{At: time.Now().UnixNano(), User: "etcd", Agent: "auto-compaction", Verb: "compact"}, Compact: &sqlstore.Compact{Revision: old}})
		if err != nil && ctx.Err() == nil && sqlstore.CodeOf(err) != sqlstore.CodeCompacted {
			log.Warn("compaction failed; retrying", "error", err)
		}
	}
}
