// Package scenario runs Killercoda scenarios, for a student ([Run]) or for their author ([Test]).
//
// A scenario is never trusted. Its scripts and assets reach only simulated nodes, through package ssh, and the
// student's shell runs on such a node too. Nothing here passes a scenario's text to a program or path of the host.
//
// A check passes, fails or is broken. It is broken if it, or the setup before it, used something that the simulator
// lacks, because its exit status then says nothing about the student's work.
package scenario

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"kuberow/internal/receipt"
	"kuberow/internal/scenario/format"
)

const checkLimit = 3 * time.Minute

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
	Identity    string                 `json:"identity"`
	Start       int64                  `json:"start"` // the revision after the first setup
	Page        int                    `json:"page"`
	Results     map[int]receipt.Result `json:"results"` // by step
	Hints       map[int]int            `json:"hints"`   // by page
	SawSolution bool                   `json:"sawSolution"`

	Needs      []string `json:"needs"`      // see needs.go
	Running    []string `json:"running"`    // setup scripts
	Incomplete []string `json:"incomplete"` // failures of the setup that break all later checks
	Doubts     []string `json:"doubts"`     // those that may be harmless
}

// newAttempt starts a new cluster, and runs none of the scenario's scripts yet.
func newAttempt(ctx context.Context, s *format.Scenario, dir string) (*attempt, error) {
	fresh := position{Identity: s.Identity(), Results: map[int]receipt.Result{}, Hints: map[int]int{}}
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
	c, err := openCluster(ctx, s, dir)
	if err != nil {
		return nil, err
	}
	return &attempt{cluster: c, position: at, scenario: s, patience: 20 * time.Second, log: func(string) {}}, nil
}

func (a *attempt) page() format.Page { return a.scenario.Pages[a.Page] }

func (a *attempt) finished() bool { return a.Page == len(a.scenario.Pages)-1 }

// verify runs the check of the current page, which must have one, and also returns its output.
func (a *attempt) verify(ctx context.Context) (receipt.Result, string) {
	script := a.page().Verify
	a.collectJobs()
	if len(a.Incomplete) > 0 {
		return broken("the setup is incomplete: " + a.Incomplete[0]), ""
	}
	if _, err := parseBash(script.Source); err != nil {
		return broken(fmt.Sprintf("%s has a syntax error: %v", script.File, err)), ""
	}
	a.settle(ctx)
	ctx, cancel := withLimit(ctx, checkLimit)
	defer cancel()
	con := a.openConsole(format.ControlPlane, "bash")
	defer con.close()
	o := a.runScript(ctx, con, "bash", script)
	switch {
	case o.problem() != "":
		return broken(script.File + " " + o.problem()), o.output
	case o.status == 0:
		return receipt.Result{Passed: true}, o.output
	}
	return receipt.Result{Seen: fmt.Sprintf("%s exited with status %d", script.File, o.status)}, o.output
}

func broken(reason string) receipt.Result { return receipt.Result{Broken: true, Seen: reason} }

// otherCauses returns what, apart from a wrong answer, could have made a check fail.
func (a *attempt) otherCauses(ctx context.Context) []string {
	var causes []string
	err := a.desk.Database().SelectContext(ctx, &causes, `SELECT min(object) || ': ' || message FROM events
		WHERE reason = 'NotSimulated' GROUP BY message ORDER BY min(last_seen_seconds) LIMIT 3`)
	if err != nil {
		causes = append(causes, "the cluster's events are unreadable: "+err.Error())
	}
	if len(a.Running) > 0 {
		causes = append(causes, "the setup is still running: "+strings.Join(a.Running, ", "))
	}
	return append(causes, a.Doubts...)
}
