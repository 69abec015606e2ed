package drill

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/inspect/ripple"
)

// A drill with a directory can be resumed. Its cluster is there, and so is what the history may no longer have.

// savedDrill is the content of drill.json. The seed determines the faults.
type savedDrill struct {
	Seed   string // this and the next two are for offering the drill, and are missing in older files
	Faults int
	Admin  bool

	Started   time.Time
	GaveUp    bool
	Diagnoses int
	Revision  int64
	Objects   map[string][]byte
	Nodes     map[string]nodeFiles
	Incidents []savedIncident
}

type savedIncident struct {
	Hints   int
	Changes []savedChange
}

type savedChange struct {
	ripple.Field
	Object ref
	By     write
}

const savedFile play.StateFile = "drill.json"

// save needs s.mu.
func (s *session) save() error {
	if s.options.Dir == "" {
		return nil
	}
	saved := savedDrill{Started: s.started, GaveUp: s.gaveUp, Revision: s.broken.revision, Objects: s.broken.objects}
	saved.Seed = s.options.Seed
	saved.Faults = s.options.Faults
	saved.Admin = s.options.Admin
	saved.Nodes = s.broken.nodes
	saved.Diagnoses = s.diagnoses
	for _, i := range s.incidents {
		one := savedIncident{Hints: i.hintsShown}
		for _, c := range i.changes {
			one.Changes = append(one.Changes, savedChange{c.Field, c.object, c.by})
		}
		saved.Incidents = append(saved.Incidents, one)
	}
	return savedFile.Write(s.options.Dir, saved)
}

// lastRan returns about when the cluster in dir stopped, even if it was killed. It returns zero if there is none.
func lastRan(dir string) time.Time {
	info, err := os.Stat(filepath.Join(dir, ".kuberow", "cluster.db"))
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}

// resume returns nil if there is no drill to resume, and then removes the cluster of an interrupted setup.
func resume(ctx context.Context, o Options, faults []fault) (*session, error) {
	if o.Dir == "" {
		return nil, nil
	}
	var saved savedDrill
	err := savedFile.Read(o.Dir, &saved)
	if errors.Is(err, os.ErrNotExist) {
		return nil, os.RemoveAll(filepath.Dir(savedFile.Path(o.Dir)))
	}
	if err != nil {
		return nil, err
	}
	if len(saved.Incidents) != len(faults) {
		return nil, errors.New("the saved drill has other faults than its seed")
	}
	d := &drill{admin: o.Admin, broken: snapshot{saved.Revision, saved.Objects, saved.Nodes}}
	d.diagnoses = saved.Diagnoses
	for n, one := range saved.Incidents {
		i := &incident{fault: faults[n], hintsShown: one.Hints}
		for _, c := range one.Changes {
			i.changes = append(i.changes, change{c.Field, c.Object, c.By})
		}
		d.incidents = append(d.incidents, i)
	}
	if left := lastRan(o.Dir); left.After(saved.Started) { // the time away does not count
		saved.Started = saved.Started.Add(time.Since(left))
	}
	if d.desk, err = openDesk(ctx, o); err != nil {
		return nil, err
	}
	if d.client, err = newClient(d.desk.Cluster().Kubeconfig()); err != nil {
		return nil, errors.Join(err, d.desk.Close())
	}
	if err := d.adoptDefaultFiles(ctx); err != nil {
		return nil, errors.Join(err, d.desk.Close())
	}
	s := &session{drill: d, options: o, started: saved.Started, gaveUp: saved.GaveUp, result: errors.New("not checked yet")}
	s.record(ctx, d.check(ctx))
	if err := s.save(); err != nil {
		return nil, errors.Join(err, d.desk.Close())
	}
	return s, nil
}
