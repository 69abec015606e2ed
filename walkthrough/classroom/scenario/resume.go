package scenario

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/scenario/format"
)

// An attempt is kept in the user's configuration directory until it is reset. The student's files are in its cluster,
// so an attempt at an earlier version of the scenario is kept too.

const positionFile play.StateFile = "scenario.json"

func (a *attempt) save() error { return positionFile.Write(a.desk.Dir(), a.position) }

// resume returns nil if there is no attempt at this version of the scenario, or if reset has discarded it.
func resume(ctx context.Context, s *format.Scenario, home string, reset bool) (*attempt, error) {
	entries, err := play.ListAttempts(home)
	if err != nil {
		return nil, err
	}
	var outdated string
	for _, entry := range entries {
		dir := entry.Dir
		if entry.Err != nil {
			return nil, entry.Err
		}
		if entry.Open {
			return nil, fmt.Errorf("the scenario %s is open in another terminal; type exit there first", s.Name)
		}
		switch saved, err := readPosition(s, dir); {
		case reset || errors.Is(err, fs.ErrNotExist): // without the file, the first setup was interrupted
			if err := play.DiscardAttempt(dir); err != nil {
				return nil, err
			}
		case err != nil:
			return nil, fmt.Errorf("resume %s: %w; pass --reset to start it over", s.Name, err)
		case saved.Identity == s.Identity():
			return openAttempt(ctx, s, dir, saved)
		default:
			outdated = dir
		}
	}
	if outdated != "" {
		fmt.Printf("This scenario has changed since you left it, so it starts over. The old cluster is in\n%s\n\n", outdated)
	}
	return nil, nil
}

// adoptMoved gives a scenario without attempts the one that was saved for the same content at a path that is gone.
// A copy of a scenario therefore gets an attempt of its own.
func adoptMoved(s *format.Scenario, home string) error {
	if own, err := os.ReadDir(home); err != nil || len(own) > 0 {
		return err
	}
	root := filepath.Dir(home)
	others, _ := fs.Glob(os.DirFS(root), "*/*") // the pattern is valid
	checksum := s.Checksum()                    // scenarios without scripts share one identity
	for _, other := range others {
		dir := filepath.Join(root, other)
		saved, err := readPosition(s, dir)
		if err != nil || saved.File == "" || saved.Checksum != checksum || !play.AttemptAt(dir).Closed() {
			continue
		}
		if _, err := os.Stat(saved.File); errors.Is(err, fs.ErrNotExist) {
			return os.Rename(dir, filepath.Join(home, filepath.Base(dir)))
		}
	}
	return nil
}

func readPosition(s *format.Scenario, dir string) (p position, err error) {
	if err := positionFile.Read(dir, &p); err != nil {
		return p, err
	}
	pastTheEnd := p.Identity == s.Identity() && p.Page >= len(s.Pages)
	if p.Page < 0 || pastTheEnd || p.Results == nil || p.Hints == nil {
		return p, fmt.Errorf("%s is damaged", positionFile.Path(dir))
	}
	for _, script := range p.Running {
		p.Doubts = append(p.Doubts, script+" was interrupted when you left; to start over, run kuberow lesson reset")
	}
	p.Running = nil
	return p, nil
}
