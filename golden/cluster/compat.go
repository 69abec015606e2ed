// Package cluster starts a kuberow cluster inside a Go program, usually a test, and operates on its data directory.
// Begin with [DefaultConfig] and [Start].
package cluster

import (
	"context"
	"io"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/api/kinds"
	"kuberow/internal/server"
)

// Agreed is [server.Agreed].
const Agreed = server.Agreed

// Clock calls [server.Clock].
func Clock(ctx context.Context, dir string, by time.Duration, out io.Writer) error {
	return server.Clock(ctx, dir, by, out)
}

// Now calls [server.Now].
func Now(ctx context.Context, dir string) (time.Time, error) { return server.Now(ctx, dir) }

// Version is [server.Version].
const Version = server.Version

// Cluster is [server.Cluster].
type Cluster = server.Cluster

// Start calls [server.Start].
func Start(ctx context.Context, config Config) (*Cluster, error) { return server.Start(ctx, config) }

// Compact calls [server.Compact].
func Compact(ctx context.Context, dir string, revision int64, out io.Writer) error {
	return server.Compact(ctx, dir, revision, out)
}

// Config is [server.Config].
type Config = server.Config

// DefaultConfig calls [server.DefaultConfig].
func DefaultConfig() Config { return server.DefaultConfig() }

// EtcdConfig is [server.EtcdConfig].
type EtcdConfig = server.EtcdConfig

// RunEtcd calls [server.RunEtcd].
func RunEtcd(ctx context.Context, c EtcdConfig, ready func(urls []string)) (err error) {
	return server.RunEtcd(ctx, c, ready)
}

// EtcdClient is [server.EtcdClient].
type EtcdClient = server.EtcdClient

// ExportEtcd calls [server.ExportEtcd].
func ExportEtcd(ctx context.Context, dir string, c EtcdClient) (int, error) {
	return server.ExportEtcd(ctx, dir, c)
}

// FlagError is [server.FlagError].
type FlagError = server.FlagError

// MemberDirs calls [server.MemberDirs].
func MemberDirs(dir string) ([]string, error) { return server.MemberDirs(dir) }

// Partition calls [server.Partition].
func Partition(ctx context.Context, dir string, groups [][]string) error {
	return server.Partition(ctx, dir, groups)
}

// Trouble is [server.Trouble].
type Trouble = server.Trouble

// Paused is [server.Paused].
const Paused = server.Paused

// Loss is [server.Loss].
const Loss = server.Loss

// Delay is [server.Delay].
const Delay = server.Delay

// Disturb calls [server.Disturb].
func Disturb(ctx context.Context, dir, name string, with Trouble, much int64) error {
	return server.Disturb(ctx, dir, name, with, much)
}

// Heal calls [server.Heal].
func Heal(ctx context.Context, dir string) error { return server.Heal(ctx, dir) }

// HasLab calls [server.HasLab].
func HasLab(ctx context.Context, dir string) (yes bool, err error) { return server.HasLab(ctx, dir) }

// RaftStatus calls [server.RaftStatus].
func RaftStatus(ctx context.Context, dir string, out io.Writer) error {
	return server.RaftStatus(ctx, dir, out)
}

// Found calls [server.Found].
func Found(ctx context.Context, dir string, count int) ([]string, error) {
	return server.Found(ctx, dir, count)
}

// Reopen calls [server.Reopen].
func Reopen(ctx context.Context, dirs []string) (members []Membership, err error) {
	return server.Reopen(ctx, dirs)
}

// LastPort calls [server.LastPort].
func LastPort(dir string) int { return server.LastPort(dir) }

// Members calls [server.Members].
func Members(dir string) (all []string, err error) { return server.Members(dir) }

// FirstDir calls [server.FirstDir].
func FirstDir(dir string) string { return server.FirstDir(dir) }

// LogLine is [server.LogLine].
type LogLine = server.LogLine

// Committed is [server.Committed].
const Committed = server.Committed

// Uncommitted is [server.Uncommitted].
const Uncommitted = server.Uncommitted

// Overwritten is [server.Overwritten].
const Overwritten = server.Overwritten

// Logs calls [server.Logs].
func Logs(ctx context.Context, dir string, words []string, limit int) (members []string, lines []LogLine, err error) {
	return server.Logs(ctx, dir, words, limit)
}

// Membership is [server.Membership].
type Membership = server.Membership

// MembersPath is [server.MembersPath].
const MembersPath = server.MembersPath

// MemberStatus is [server.MemberStatus].
type MemberStatus = server.MemberStatus

// MemberInvited is [server.MemberInvited].
type MemberInvited = server.MemberInvited

// Moment is [server.Moment].
type Moment = server.Moment

// MomentOf calls [server.MomentOf].
func MomentOf(ctx context.Context, db *sqlx.DB, text string) (m Moment, err error) {
	return server.MomentOf(ctx, db, text)
}

// Kind calls [server.Kind].
func Kind(ctx context.Context, db *sqlx.DB, name string) (*kinds.Resource, error) {
	return server.Kind(ctx, db, name)
}

// KeyOf calls [server.KeyOf].
func KeyOf(ctx context.Context, db *sqlx.DB, namespace, object string) (string, error) {
	return server.KeyOf(ctx, db, namespace, object)
}

// NewestRevision calls [server.NewestRevision].
func NewestRevision(ctx context.Context, db *sqlx.DB, namespace, object string) (revision int64, err error) {
	return server.NewestRevision(ctx, db, namespace, object)
}

// Fork calls [server.Fork].
func Fork(ctx context.Context, dir, into string, revision int64) error {
	return server.Fork(ctx, dir, into, revision)
}

// Copy calls [server.Copy].
func Copy(ctx context.Context, dir, into string) error { return server.Copy(ctx, dir, into) }

// StartPast calls [server.StartPast].
func StartPast(ctx context.Context, config Config, m Moment) (*Cluster, error) {
	return server.StartPast(ctx, config, m)
}

// OpenToRead calls [server.OpenToRead].
func OpenToRead(dir string) (*sqlx.DB, error) { return server.OpenToRead(dir) }

// OpenReadOnly calls [server.OpenReadOnly].
func OpenReadOnly(dir string) (*sqlx.DB, error) { return server.OpenReadOnly(dir) }

// DockerLabel calls [server.DockerLabel].
func DockerLabel(dir string) (string, error) { return server.DockerLabel(dir) }

// Check calls [server.Check].
func Check(ctx context.Context, dir string, out io.Writer) error { return server.Check(ctx, dir, out) }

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

// SaveSnapshot calls [server.SaveSnapshot].
func SaveSnapshot(ctx context.Context, dir, path string) error {
	return server.SaveSnapshot(ctx, dir, path)
}

// PrintSnapshot calls [server.PrintSnapshot].
func PrintSnapshot(ctx context.Context, path string, out io.Writer) error {
	return server.PrintSnapshot(ctx, path, out)
}

// RestoreOptions is [server.RestoreOptions].
type RestoreOptions = server.RestoreOptions

// RestoreSnapshot calls [server.RestoreSnapshot].
func RestoreSnapshot(ctx context.Context, path string, o RestoreOptions) error {
	return server.RestoreSnapshot(ctx, path, o)
}

// Controllers calls [server.Controllers].
func Controllers(ctx context.Context, dir string, out io.Writer) error {
	return server.Controllers(ctx, dir, out)
}

// Switch calls [server.Switch].
func Switch(ctx context.Context, dir, name string, running bool) error {
	return server.Switch(ctx, dir, name, running)
}
