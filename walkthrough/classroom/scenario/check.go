package scenario

import (
	"context"
	"fmt"
	"strings"
	"time"

	"kuberow/internal/base/lazyregexp"
	"kuberow/walkthrough/classroom/scenario/format"
	"kuberow/walkthrough/classroom/submission"
)

const checkLimit = 3 * time.Minute

var readsLogs = lazyregexp.New(`(?m)^[^#\n]*\bkubectl\b[^|\n]* logs `)

// verify judges the current page, which must have a check, and also returns that check's output.
func (a *attempt) verify(ctx context.Context) (submission.Result, string) {
	result, output := a.runCheck(ctx)
	return a.judge(ctx, result), output
}

// judge discards a result that may have a cause outside the check itself.
func (a *attempt) judge(ctx context.Context, result submission.Result) submission.Result {
	// Unless the setup is complete, only a change from failing to passing is surely the student's work.
	earned := result.Passed && a.FailedAtFirst
	switch {
	case result.Broken:
	case len(a.Gaps) > 0 && !earned:
		result = broken("its result may be due to the setup: " + a.Gaps[0])
	case len(a.Running) > 0 && result.Passed && !earned:
		result = broken("it may pass only because the setup is still running: " + a.Running[0])
	case len(a.Doubts) > 0 && result.Passed && !earned:
		result = broken("it may pass only because the setup failed: " + a.Doubts[0])
	case !result.Passed:
		result = a.judgeFailure(ctx, result)
	}
	return result
}

// waitingSQL returns the first container that waits for a stated result, or "".
const waitingSQL = `SELECT coalesce(min(printf('pod/%s: %s', pod.name, c.value ->> '$.state.waiting.message')), '')
	FROM live AS pod JOIN kv USING (id), json_each(kv.value, '$.status') AS list,
		json_each(iif(list.key IN ('initContainerStatuses', 'containerStatuses'), list.value, '[]')) AS c
	WHERE pod.key GLOB '/registry/pods/*' AND c.value ->> '$.state.waiting.reason' = 'NotSimulated'`

// judgeFailure discards a failure that real containers might not have caused.
func (a *attempt) judgeFailure(ctx context.Context, failure submission.Result) submission.Result {
	var waiting string
	if err := a.desk.Database().GetContext(ctx, &waiting, waitingSQL); err != nil {
		return broken("the cluster's pods are unreadable: " + err.Error())
	}
	if waiting != "" {
		return broken("a container is waiting in " + waiting)
	}
	if readsLogs().MatchString(a.page().Verify.Source) {
		if pods := a.unsimulatedPods(ctx); len(pods) > 0 {
			return broken("it reads logs, which may be incomplete: " + pods[0])
		}
	}
	return failure
}

func (a *attempt) runCheck(ctx context.Context) (submission.Result, string) {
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
		return submission.Result{Passed: true}, o.output
	}
	return submission.Result{Seen: fmt.Sprintf("%s exited with status %d", script.File, o.status)}, o.output
}

func broken(reason string) submission.Result { return submission.Result{Broken: true, Seen: reason} }

// unsimulatedPods returns the latest warnings about existing pods that do less than real ones would.
func (a *attempt) unsimulatedPods(ctx context.Context) (warnings []string) {
	err := a.desk.Database().SelectContext(ctx, &warnings, `SELECT min(object) || ': ' || message FROM events
		WHERE reason = 'NotSimulated' AND (namespace, object) IN (SELECT namespace, 'pod/' || name FROM pods)
		GROUP BY message ORDER BY min(last_seen_seconds) LIMIT 3`)
	if err != nil {
		return []string{"the cluster's events are unreadable: " + err.Error()}
	}
	return warnings
}

// otherCauses returns what, apart from a wrong answer, could have made a check fail.
func (a *attempt) otherCauses(ctx context.Context) []string {
	causes := a.unsimulatedPods(ctx)
	if len(a.Running) > 0 {
		causes = append(causes, "the setup is still running: "+strings.Join(a.Running, ", "))
	}
	return append(causes, a.Doubts...)
}
