package play

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/program"
	"kuberow/server"
	"kuberow/server/datadir"
	"kuberow/server/settings"
)

// Options say what a desk is like.
type Options struct {
	Dir    string               // where .kuberow is made, or found; "" is a new temporary directory, which goes with the desk
	Binary string               // what kubectl, sqlite3 and kuberow shall be; "" is this program. A test binary is not kuberow
	Config func(*server.Config) // changes to the usual cluster of three nodes with simulated pods; nil for none
	Begin  string               // a copy of a cluster.db to go on from; "" for a new cluster

	Members int // of the cluster, each with a file of its own (members.go); 0 for a server that is alone

	PodSimulation string // full or ready; empty means the stored mode, or full for a new cluster
	SystemPods    bool   // as kuberow serve --system-pods; it implies full
	Restricted    bool   // Type rejects commands that could run host programs or write outside Dir

	// OwnsProcess lets Type run kubectl in this process. That changes kubectl's global variables, so nothing else in the
	// process may use kubectl's packages meanwhile.
	OwnsProcess bool

	// Confirm, if set, decides on each such command at a desk that is not restricted.
	Confirm func(command string) bool
}

// Desk is a running cluster, and what one needs to work with it.
type Desk struct {
	dir        string
	bin        string // holds kubectl, sqlite3 and kuberow
	temporary  bool
	portable   bool // the student may copy or zip dir
	keepFiles  bool
	restricted bool
	confirm    func(command string) bool
	several    bool
	members    []*member // the first is the one that the desk's programs ask; a server that is alone is the only one
	settled    int64     // the newest revision that Settle has seen settle
	closing    func()    // ends reportFailures; may be nil

	ownsProcess bool
}

// member is a server, and a way to read its file.
type member struct {
	*server.Cluster
	reader *sqlx.DB
	began  int64 // the revision before its pods were restored; 0 if unknown

	systemPods bool
}

// Open starts the cluster of a directory, or resumes it. Every kind of exercise resumes here. That keeps stopped
// controllers, Raft faults, kubectl's context and the shell's history, and pods do not run while the cluster is closed.
func Open(ctx context.Context, o Options) (_ *Desk, err error) {
	d := &Desk{dir: o.Dir, temporary: o.Dir == "", several: o.Members > 1, restricted: o.Restricted, confirm: o.Confirm}
	d.ownsProcess = o.OwnsProcess
	if d.temporary {
		d.dir, err = os.MkdirTemp("", "kuberow-")
	} else {
		d.dir, err = filepath.Abs(o.Dir)
	}
	if err != nil {
		return nil, fmt.Errorf("create a directory for the cluster: %w", err)
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, d.Close())
		}
	}()
	if o.Begin != "" {
		if err := errors.Join(os.MkdirAll(d.data(), 0o700), program.Copy(o.Begin, filepath.Join(d.data(), "cluster.db"))); err != nil {
			return nil, fmt.Errorf("restore the cluster from its copy: %w", err)
		}
	}
	if err := datadir.ReportRescued(ctx, d.data(), os.Stderr); err != nil {
		return nil, err
	}
	if _, err := os.Stat(filepath.Join(datadir.FirstDir(d.data()), "cluster.db")); errors.Is(err, os.ErrNotExist) {
		o.PodSimulation = cmp.Or(o.PodSimulation, server.SimulateFull) // a cluster stores only a mode that is named
	}
	if err := d.start(ctx, &o); err != nil {
		return nil, err
	}
	d.reportFailures()
	d.portable = !d.temporary && !Hosted(ctx)
	if err := d.layOut(o.Binary); err != nil {
		return nil, err
	}
	if h := hostOf(ctx); h != nil {
		h.Opened(d)
	}
	return d, d.Settle(ctx)
}

// Remote returns a desk for a cluster that runs elsewhere, and whose kubeconfig is .kuberow/kubeconfig in dir.
// It supports only Dir, Env, Shell and Terminal.
func Remote(dir string) (*Desk, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	d := &Desk{dir: dir}
	if err := os.MkdirAll(d.data(), 0o700); err != nil {
		return nil, err
	}
	return d, d.layOut("")
}

// start starts the cluster. What has started is among the members also when there is an error.
func (d *Desk) start(ctx context.Context, o *Options) error {
	if d.several {
		return d.startMembers(ctx, o)
	}
	m, err := startMember(ctx, o, d.data(), settings.Membership{})
	if m != nil {
		d.members = []*member{m}
	}
	return err
}

// startMember starts the server of a directory.
func startMember(ctx context.Context, o *Options, dir string, as settings.Membership) (*member, error) {
	config := server.ScratchConfig(dir)
	config.UnsafeNoFsync = o.Dir == ""                      // any other directory holds a student's work
	config.Controllers = server.DefaultConfig().Controllers // students connect to node ports and Ingresses
	config.Membership = as
	config.Lab = o.Members > 1
	config.KeepStopped = true
	config.Exercise = true
	config.Hosted = Hosted(ctx)
	config.PodSimulation = o.PodSimulation
	config.SystemPods = o.SystemPods
	var began int64
	config.Usable = func(c *server.Cluster) { began = c.Store().Revision() }
	if o.Config != nil {
		o.Config(&config)
	}
	running, err := server.Start(ctx, config)
	if err != nil {
		return nil, err
	}
	reader, err := datadir.OpenReadOnly(dir)
	return &member{running, reader, began, config.SystemPods}, err
}

// Dir is where commands are typed: it holds .kuberow.
func (d *Desk) Dir() string { return d.dir }

// Cluster is the running one; of several members the first.
func (d *Desk) Cluster() *server.Cluster { return d.members[0].Cluster }

// Database is for the statements of an exercise: whatever they say, they cannot write.
func (d *Desk) Database() *sqlx.DB { return d.members[0].reader }

// Databases are those of all members.
func (d *Desk) Databases() (all []*sqlx.DB) {
	for _, m := range d.members {
		all = append(all, m.reader)
	}
	return all
}

func (d *Desk) data() string { return filepath.Join(d.dir, ".kuberow") }

// Check looks whether the files are sound.
func (d *Desk) Check(ctx context.Context) error {
	for _, m := range d.members {
		var told strings.Builder
		if err := datadir.Check(ctx, m.DataDir(), &told); err != nil {
			return fmt.Errorf("%w\n%s", err, &told)
		}
	}
	return nil
}

// KeepFiles makes Close remove only the cluster from a temporary directory.
func (d *Desk) KeepFiles() { d.keepFiles = true }

// Close ends the cluster, and removes a temporary directory.
func (d *Desk) Close() error {
	if d.closing != nil {
		d.closing()
	}
	var ends sync.WaitGroup // all at once: who ends first would wait for the others to take over
	failed := make([]error, len(d.members))
	for i, m := range d.members {
		ends.Go(func() {
			if m.reader != nil {
				failed[i] = m.reader.Close()
			}
			failed[i] = errors.Join(failed[i], m.Stop())
		})
	}
	ends.Wait()
	err := errors.Join(failed...)
	if d.temporary && d.keepFiles {
		err = errors.Join(err, os.RemoveAll(d.data()))
	} else if d.temporary {
		err = errors.Join(err, os.RemoveAll(d.dir))
	}
	return err
}

// Settle returns when nothing is left to do that anybody began, except for timers.
func (d *Desk) Settle(ctx context.Context) error {
	for {
		c := d.Cluster()
		if d.several {
			var err error
			if c, err = d.agreed(ctx); c == nil || err != nil {
				return err
			}
		}
		before := d.settled
		var err error
		d.settled, err = c.Settle(ctx, before)
		// After new writes, several members must agree again.
		if err != nil || !d.several || d.settled == before {
			return err
		}
	}
}
