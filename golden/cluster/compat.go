// Package cluster starts a kuberow cluster inside a Go program, usually a test, and operates on its data directory.
// Begin with [DefaultConfig] and [Start].
package cluster

import (
	"context"
	"io"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/api/kinds"
	"kuberow/internal/datadir"
	"kuberow/internal/server"
	"kuberow/internal/server/localmembers"
	"kuberow/walkthrough/ripple"
)

// Agreed is [server.Agreed].
const Agreed = server.Agreed

// Version is [server.Version].
const Version = server.Version

// Cluster is [server.Cluster].
type Cluster = server.Cluster

// Start calls [server.Start].
func Start(ctx context.Context, config Config) (*Cluster, error) { return server.Start(ctx, config) }

// Config is [server.Config].
type Config = server.Config

// DefaultConfig returns the defaults of kuberow serve, except that simulated pods pass their probes and only trivial
// commands exit, which suits most tests.
// Set PodSimulation to "full" to let commands and probes fail.
func DefaultConfig() Config {
	config := server.DefaultConfig()
	config.PodSimulation = server.SimulateReady
	return config
}

// EtcdConfig is [server.EtcdConfig].
type EtcdConfig = server.EtcdConfig

// RunEtcd calls [server.RunEtcd].
func RunEtcd(ctx context.Context, c EtcdConfig, ready func(urls []string)) (err error) {
	return server.RunEtcd(ctx, c, ready)
}

// FlagError is [server.FlagError].
type FlagError = server.FlagError

// Found calls [localmembers.Found].
func Found(ctx context.Context, dir string, count int) ([]string, error) {
	return localmembers.Found(ctx, dir, count)
}

// Reopen calls [localmembers.Reopen].
func Reopen(ctx context.Context, dirs []string) (members []Membership, err error) {
	return localmembers.Reopen(ctx, dirs)
}

// LastPort calls [localmembers.LastPort].
func LastPort(dir string) int { return localmembers.LastPort(dir) }

// Membership is [server.Membership].
type Membership = server.Membership

// MembersPath is [server.MembersPath].
const MembersPath = server.MembersPath

// MemberStatus is [server.MemberStatus].
type MemberStatus = server.MemberStatus

// MemberInvited is [server.MemberInvited].
type MemberInvited = server.MemberInvited

// StartPast calls [server.StartPast].
func StartPast(ctx context.Context, config Config, m Moment) (*Cluster, error) {
	return server.StartPast(ctx, config, m)
}

// Run calls [server.Run].
func Run(ctx context.Context, config Config, ready func(*Cluster) error) error {
	return server.Run(ctx, config, ready)
}

// WhileParentLives calls [server.WhileParentLives].
func WhileParentLives(ctx context.Context) (context.Context, context.CancelFunc) {
	return server.WhileParentLives(ctx)
}

// SettledPath is [server.SettledPath].
const SettledPath = server.SettledPath

// Clock calls [datadir.Clock].
func Clock(ctx context.Context, dir string, by time.Duration, out io.Writer) error {
	return datadir.Clock(ctx, dir, by, out)
}

// Now calls [datadir.Now].
func Now(ctx context.Context, dir string) (time.Time, error) { return datadir.Now(ctx, dir) }

// Compact calls [datadir.Compact].
func Compact(ctx context.Context, dir string, revision int64, out io.Writer) error {
	return datadir.Compact(ctx, dir, revision, out)
}

// EtcdClient is [datadir.EtcdClient].
type EtcdClient = datadir.EtcdClient

// ExportEtcd calls [datadir.ExportEtcd].
func ExportEtcd(ctx context.Context, dir string, c EtcdClient) (int, error) {
	return datadir.ExportEtcd(ctx, dir, c)
}

// Fork calls [datadir.Fork].
func Fork(ctx context.Context, dir, into string, revision int64) error {
	return datadir.Fork(ctx, dir, into, revision)
}

// Copy calls [datadir.Copy].
func Copy(ctx context.Context, dir, into string) error { return datadir.Copy(ctx, dir, into) }

// Members calls [datadir.Members].
func Members(dir string) (all []string, err error) { return datadir.Members(dir) }

// FirstDir calls [datadir.FirstDir].
func FirstDir(dir string) string { return datadir.FirstDir(dir) }

// MemberDirs calls [datadir.MemberDirs].
func MemberDirs(dir string) ([]string, error) { return datadir.MemberDirs(dir) }

// Moment is [datadir.Moment].
type Moment = datadir.Moment

// MomentOf calls [datadir.MomentOf].
func MomentOf(ctx context.Context, db *sqlx.DB, text string) (m Moment, err error) {
	return datadir.MomentOf(ctx, db, text)
}

// Kind calls [datadir.Kind].
func Kind(ctx context.Context, db *sqlx.DB, name string) (*kinds.Resource, error) {
	return datadir.Kind(ctx, db, name)
}

// KeyOf calls [datadir.KeyOf].
func KeyOf(ctx context.Context, db *sqlx.DB, namespace, object string) (string, error) {
	return datadir.KeyOf(ctx, db, namespace, object)
}

// NewestRevision calls [datadir.NewestRevision].
func NewestRevision(ctx context.Context, db *sqlx.DB, namespace, object string) (revision int64, err error) {
	return datadir.NewestRevision(ctx, db, namespace, object)
}

// Partition calls [datadir.Partition].
func Partition(ctx context.Context, dir string, groups [][]string) error {
	return datadir.Partition(ctx, dir, groups)
}

// Trouble is [datadir.Trouble].
type Trouble = datadir.Trouble

// Paused is [datadir.Paused].
const Paused = datadir.Paused

// Loss is [datadir.Loss].
const Loss = datadir.Loss

// Delay is [datadir.Delay].
const Delay = datadir.Delay

// Disturb calls [datadir.Disturb].
func Disturb(ctx context.Context, dir, name string, with Trouble, much int64) error {
	return datadir.Disturb(ctx, dir, name, with, much)
}

// Heal calls [datadir.Heal].
func Heal(ctx context.Context, dir string) error { return datadir.Heal(ctx, dir) }

// HasLab calls [datadir.HasLab].
func HasLab(ctx context.Context, dir string) (yes bool, err error) { return datadir.HasLab(ctx, dir) }

// RaftStatus calls [datadir.RaftStatus].
func RaftStatus(ctx context.Context, dir string, out io.Writer) error {
	return datadir.RaftStatus(ctx, dir, out)
}

// LogLine is [datadir.LogLine].
type LogLine = datadir.LogLine

// Committed is [datadir.Committed].
const Committed = datadir.Committed

// Uncommitted is [datadir.Uncommitted].
const Uncommitted = datadir.Uncommitted

// Overwritten is [datadir.Overwritten].
const Overwritten = datadir.Overwritten

// Logs calls [datadir.Logs].
func Logs(ctx context.Context, dir string, words []string, limit int) (members []string, lines []LogLine, err error) {
	return datadir.Logs(ctx, dir, words, limit)
}

// OpenToRead calls [datadir.OpenToRead].
func OpenToRead(dir string) (*sqlx.DB, error) { return datadir.OpenToRead(dir) }

// OpenReadOnly calls [datadir.OpenReadOnly].
func OpenReadOnly(dir string) (*sqlx.DB, error) { return datadir.OpenReadOnly(dir) }

// DockerLabel calls [datadir.DockerLabel].
func DockerLabel(dir string) (string, error) { return datadir.DockerLabel(dir) }

// Check calls [datadir.Check].
func Check(ctx context.Context, dir string, out io.Writer) error { return datadir.Check(ctx, dir, out) }

// SaveSnapshot calls [datadir.SaveSnapshot].
func SaveSnapshot(ctx context.Context, dir, path string) error {
	return datadir.SaveSnapshot(ctx, dir, path)
}

// PrintSnapshot calls [datadir.PrintSnapshot].
func PrintSnapshot(ctx context.Context, path string, out io.Writer) error {
	return datadir.PrintSnapshot(ctx, path, out)
}

// RestoreOptions is [datadir.RestoreOptions].
type RestoreOptions = datadir.RestoreOptions

// RestoreSnapshot calls [datadir.RestoreSnapshot].
func RestoreSnapshot(ctx context.Context, path string, o RestoreOptions) error {
	return datadir.RestoreSnapshot(ctx, path, o)
}

// Controllers calls [datadir.Controllers].
func Controllers(ctx context.Context, dir string, out io.Writer) error {
	return datadir.Controllers(ctx, dir, out)
}

// Switch calls [datadir.Switch].
func Switch(ctx context.Context, dir, name string, running bool) error {
	return datadir.Switch(ctx, dir, name, running)
}

// Why prints the chain of writes that created an object, which is given as KIND/NAME.
//
// Deprecated: Use [ripple.Why] and [ripple.PrintWhy].
func Why(ctx context.Context, dir, namespace, object string, out io.Writer) error {
	return withKey(ctx, dir, namespace, object, func(db *sqlx.DB, key string) error {
		chain, err := ripple.Why(ctx, db, key)
		if err != nil {
			return err
		}
		return ripple.PrintWhy(chain, 0, out)
	})
}

// History prints the retained changes of an object, or what kuberow history lists if object is empty.
//
// Deprecated: Use [ripple.Changes] and [ripple.PrintChanges].
func History(ctx context.Context, dir, namespace, object string, out io.Writer) error {
	return withKey(ctx, dir, namespace, object, func(db *sqlx.DB, key string) error {
		rows, err := ripple.Changes(ctx, db, ripple.Filter{Key: key, Limit: -1})
		if err != nil {
			return err
		}
		return ripple.PrintChanges(ctx, db, rows, ripple.Form{}, out)
	})
}

func withKey(ctx context.Context, dir, namespace, object string, use func(db *sqlx.DB, key string) error) error {
	db, err := OpenToRead(dir)
	if err != nil {
		return err
	}
	defer db.Close()
	if object == "" {
		return use(db, "")
	}
	key, err := datadir.KeyInHistory(ctx, db, namespace, object)
	if err != nil {
		return err
	}
	return use(db, key)
}
