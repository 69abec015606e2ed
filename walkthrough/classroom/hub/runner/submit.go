package runner

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"kuberow/internal/base/screen"
	"kuberow/server/datadir"
	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
)

const (
	submissionFile = "submission"
	settleTimeout  = time.Minute // for a cluster that never settles

	// timerAllowance is how far the cluster's clock advances for a later snapshot, within timerTimeout of real time.
	timerAllowance = 2 * time.Minute
	timerTimeout   = 20 * time.Second
)

// addLabActions adds what a lab otherwise leaves to separate commands, and repeats those when the student types them.
func (h *host) addLabActions(actions play.Actions) {
	actions[play.Submit] = h.submitLab
	actions[play.Check] = h.checkLab
	actions[play.Ran] = func(ctx context.Context, r play.Request) play.Reply {
		switch {
		case slices.Equal(r.Words, []string{"kuberow", "lab", "submit"}):
			return h.submitLab(ctx, r)
		case slices.Equal(r.Words, []string{"kuberow", "lab", "check"}):
			return play.Reply{Progress: h.checkLab(ctx, r).Progress}
		}
		return play.Reply{}
	}
}

// settled returns the desk once the controllers have reacted to the student's last command.
func (h *host) settled(ctx context.Context) *play.Desk {
	ctx, cancel := context.WithTimeout(ctx, settleTimeout)
	defer cancel()
	h.settling.Lock()
	defer h.settling.Unlock()
	_, shell, _ := h.current()
	_ = shell.desk.Settle(ctx)
	return shell.desk
}

func writeLab(ctx context.Context, desk *play.Desk, file *bytes.Buffer) error {
	return submission.Write(ctx, desk.Databases(), file, lab.Given(filepath.Join(desk.Dir(), ".kuberow")))
}

// submitLab also refreshes the checklist, if the page has one, so that it does not contradict the score.
func (h *host) submitLab(ctx context.Context, _ play.Request) play.Reply {
	var checked play.Reply
	if before, _, _ := h.current(); before.Checklist != nil {
		checked = h.runLabChecks(ctx)
	}
	reply := h.sendLab(ctx)
	reply.Progress = checked.Progress
	return reply
}

func (h *host) sendLab(ctx context.Context) play.Reply {
	var file bytes.Buffer
	if err := writeLab(ctx, h.settled(ctx), &file); err != nil {
		return submitted(err)
	}
	return submitted(h.offer(file.Bytes()))
}

// offer announces a submission to the hub, which then fetches it.
func (h *host) offer(file []byte) error {
	err := replaceFile(filepath.Join(h.dir, submissionFile), file)
	if err == nil {
		h.update(func(s *state) {
			s.Submission = fmt.Sprintf("%x", sha256.Sum256(file))
			s.Delivered = s.Solved
		})
	}
	return err
}

func submitted(err error) play.Reply {
	if err != nil {
		return play.Reply{Text: fmt.Sprintf("Your work could not be submitted: %v\n", err), Failed: true}
	}
	// The text stays on the page, so it must be true both before and after the work arrives.
	return play.Reply{Text: browser.Markdown("You sent your work. " +
		"**Submitted**, at the top of this page, shows when your teacher last received it.")}
}

func (h *host) waitingCanEarnPoints() bool {
	now, _, _ := h.current()
	guided := now.Steps > 0 && now.Checks == 0
	return !guided && (!now.Solved || h.traits.ManualSubmit)
}

// runTimers lets an answer take effect that waits for a probe, a back-off or a Job. A stopped container has no timers,
// so a student who leaves would otherwise get fewer points than one who stays.
func (h *host) runTimers(ctx context.Context) {
	dir := h.settled(ctx).Cluster().DataDir()
	ctx, cancel := context.WithTimeout(ctx, timerTimeout)
	defer cancel()
	_ = datadir.Clock(ctx, dir, timerAllowance, io.Discard) // a cluster without a quorum is graded as it is
}

// serveSnapshot does not announce the work, because the hub decides whether it becomes a submission.
func (h *host) serveSnapshot(w http.ResponseWriter, r *http.Request, s *shell) error {
	ctx := r.Context()
	if r.URL.Query().Has("later") {
		if !h.waitingCanEarnPoints() {
			return nil
		}
		h.runTimers(ctx)
	}
	desk := h.settled(ctx)
	if h.traits.ManualSubmit {
		var file bytes.Buffer
		if err := writeLab(ctx, desk, &file); err != nil {
			return err
		}
		_, err := file.WriteTo(w)
		return err
	}
	if s.actions[play.Submit] == nil {
		return errors.New("this assignment is not graded")
	}
	reply := s.actions[play.Submit](ctx, play.Request{Screen: browser})
	if reply.Work == nil {
		return fmt.Errorf("the exercise returned no work: %s", reply.Text)
	}
	file := reply.Work.File(h.student)
	if before, _, _ := h.current(); reply.Progress.Solved && !before.Solved { // the debrief comes only once
		h.update(func(s *state) { s.show(reply) })
		_ = h.offer(file) // the hub gets the file anyway
	}
	_, err := w.Write(file)
	return err
}

// serveHistory adds a receipt, without which only a lab's history is a submission.
func (h *host) serveHistory(w http.ResponseWriter, r *http.Request, s *shell) error {
	var history bytes.Buffer
	if err := submission.Write(r.Context(), s.desk.Databases(), &history); err != nil {
		return err
	}
	_, err := w.Write((&submission.Work{History: history.Bytes()}).File(h.student))
	return err
}

func (h *host) checkLab(ctx context.Context, _ play.Request) play.Reply {
	reply := h.runLabChecks(ctx)
	if reply.Progress.Solved { // what the page calls solved must have a grade
		reply.Text += h.sendLab(ctx).Text
	}
	return reply
}

func (h *host) runLabChecks(ctx context.Context) (reply play.Reply) {
	alreadySettled := func(context.Context, int64) (bool, error) { return true, nil }
	result, err := lab.Check(ctx, filepath.Join(h.settled(ctx).Dir(), ".kuberow"), alreadySettled)
	if err != nil {
		return play.Reply{Text: err.Error()}
	}
	return checkReply(result)
}

func checkReply(result *lab.Handin) (reply play.Reply) {
	reply.Text = result.Refused
	for _, note := range result.Unready {
		reply.Text += screen.Plain(note) + ".\n"
	}
	reply.Progress.Solved = result.Passed()
	for _, c := range result.Results {
		check := play.Condition{
			Fact: screen.Plain(cmp.Or(c.Title, c.Criterion)), Passed: c.Passed,
			Seen: strings.TrimSpace(c.Seen) + "\n" + c.Hint,
		}
		if c.Review != "" {
			check.Passed = false
			check.Seen = "Undecided: " + c.Review
		}
		reply.Progress.Checks = append(reply.Progress.Checks, check)
	}
	return reply
}
