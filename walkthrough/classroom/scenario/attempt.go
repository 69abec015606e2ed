// Package scenario runs Killercoda scenarios, for a student ([Run]) or for their author ([Test]).
//
// A scenario is never trusted. Its scripts and assets reach only simulated nodes, through package ssh, and the
// student's shell runs on such a node too. Nothing here passes a scenario's text to a program or path of the host.
//
// A check passes, fails or is broken. It is broken if its exit status may be due to something that the simulator
// lacks, and not to the student's work. check.go has the rules.
package scenario

import (
	"context"
	"errors"
	"time"

	"kuberow/walkthrough/classroom/scenario/format"
	"kuberow/walkthrough/classroom/submission"
)

// attempt is one pass through a scenario. It is not safe for concurrent use.
type attempt struct {
	*cluster
	position
	scenario *format.Scenario
	jobs     []*job
	patience time.Duration // for a background script
	log      func(string)  // gets the output of setup scripts
}

// position is the part of an attempt that is saved.
type position struct {
	Identity    string                    `json:"identity"`
	Start       int64                     `json:"start"` // the revision after the first setup
	Page        int                       `json:"page"`
	Results     map[int]submission.Result `json:"results"` // by step
	Hints       map[int]int               `json:"hints"`   // by page
	SawSolution bool                      `json:"sawSolution"`

	// File and Checksum recognize the scenario after it has moved. Older attempts get them when they are next saved.
	File     string `json:"file"`
	Checksum string `json:"checksum"`

	// NodeCapacity never changes, or pods might no longer fit. The attempts of c5f1393 lack it, and keep the default.
	NodeCapacity []string `json:"nodeCapacity"`

	Needs      []string `json:"needs"`      // see needs.go
	Running    []string `json:"running"`    // setup scripts
	Incomplete []string `json:"incomplete"` // failures of the setup that break all later checks
	Doubts     []string `json:"doubts"`     // those that may be harmless
	Gaps       []string `json:"gaps"`       // what a setup lacked that still ran to its end

	FailedAtFirst bool `json:"failedAtFirst"` // this page's check, before any work; unknown after a clean setup
}

// newAttempt starts a new cluster, and runs none of the scenario's scripts yet.
func newAttempt(ctx context.Context, s *format.Scenario, dir string) (*attempt, error) {
	fresh := position{
		Identity: s.Identity(), NodeCapacity: nodeCapacity(s), Results: map[int]submission.Result{}, Hints: map[int]int{},
	}
	a, err := openAttempt(ctx, s, dir, fresh)
	if err != nil {
		return nil, err
	}
	if a.Needs, err = a.unmetNeeds(ctx, s); err == nil {
		err = a.prepare(ctx, s)
	}
	if err != nil {
		return nil, errors.Join(err, a.close())
	}
	return a, nil
}

func openAttempt(ctx context.Context, s *format.Scenario, dir string, at position) (*attempt, error) {
	c, err := openCluster(ctx, s, dir, at.NodeCapacity)
	if err != nil {
		return nil, err
	}
	at.File = s.File
	at.Checksum = s.Checksum()
	return &attempt{cluster: c, position: at, scenario: s, patience: 20 * time.Second, log: func(string) {}}, nil
}

func (a *attempt) page() format.Page { return a.scenario.Pages[a.Page] }

func (a *attempt) finished() bool { return a.Page == len(a.scenario.Pages)-1 }
