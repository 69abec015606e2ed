package manifestgrade

// If the exit of a container is unknown, the grader tries another one. The results that change rest on that exit.

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/model/imagemodel"
)

// A supposition is another exit for one kind of container. In the run that counts, a Job or an init container
// succeeds, and the others keep running.
type supposition struct {
	kind     imagemodel.GuessKind
	exitCode int
	doubts   func(Result) bool
	question string
	remedy   func(image string) string
}

var suppositions = []supposition{
	{imagemodel.GuessedResult, 1, always, "succeeds", taskEntry},
	{imagemodel.GuessedSetting, 1, always, "starts", serverEntry},
	// A placeholder's readiness is part of the lab's contract.
	{imagemodel.GuessedEnd, 0, isFailed, "completes", func(image string) string { return entryFor(image, "exitCode: 0") }},
}

func always(Result) bool { return true }

// assumeExit is the cluster's AssumeExit.
func (t *planTrial) assumeExit(g imagemodel.Guess) (code int, exits bool) {
	t.guesses.add(g)
	code, exits = t.exits[g.Kind]
	return code, exits || g.Kind == imagemodel.GuessedResult
}

// markSuppositions starts a cluster for each kind of unknown exit that the trial met.
func (t *planTrial) markSuppositions(ctx context.Context, l *Lab) error {
	for _, s := range suppositions {
		guesses := t.guesses.withHidden().where(s.kind)
		isOpen := func(r Result) bool { return r.Review == "" && s.doubts(r) && !slices.Contains(t.lost, r.Criterion) }
		if guesses == nil || !slices.ContainsFunc(t.results, isOpen) {
			continue
		}
		other, err := t.regrade(ctx, l, premise{exits: map[imagemodel.GuessKind]int{s.kind: s.exitCode}})
		if err != nil {
			return err
		}
		t.mark(doubt{s.reason(guesses), s.remedy(guesses[0].Image)}, func(r Result) bool { return isOpen(r) && other.disagrees(r) })
	}
	return nil
}

// reason names one of the replicas that have the same unknown.
func (s supposition) reason(guesses []imagemodel.Guess) string {
	var questions []string
	for i, g := range guesses {
		isSame := func(earlier imagemodel.Guess) bool { return earlier.Image == g.Image && earlier.What == g.What }
		if !slices.ContainsFunc(guesses[:i], isSame) {
			questions = append(questions,
				fmt.Sprintf("decide whether %s %s, since %s is not simulated", containerOf(g), s.question, g.What))
		}
	}
	return strings.Join(questions, "; ")
}

// A place is a container in any pod of a workload.
type place struct{ workload, container string }

// isStandIn is the cluster's AssumeWorks.
func (p premise) isStandIn(pod *corev1.Pod, container string) bool {
	return slices.Contains(p.standIns, place{workloadOf(pod), container})
}

// markStuckContainers is for containers that ran and do not work, but lacked files or responses that were not
// simulated. It grades again with stand-ins for them, and marks the failures that then pass or reach one.
func (r *review) markStuckContainers(ctx context.Context) error {
	mayChange := func(result Result) bool { return isPlainFailure(result) && !r.failures[result.Criterion].isCertain }
	stuck, reason := r.stuckContainers()
	if stuck == nil || !slices.ContainsFunc(r.results, mayChange) {
		return nil
	}
	isStuck := func(c crash) bool { return slices.Contains(stuck, place{c.workload, c.status.Name}) }
	other, err := r.regrade(ctx, r.lab, premise{standIns: stuck, neverReady: slices.DeleteFunc(slices.Clone(r.crashes), isStuck)})
	if err != nil {
		return err
	}
	(&review{planTrial: other, lab: r.lab}).markSteps()
	r.mark(doubt{reason: reason}, func(result Result) bool {
		failsToo := func(o Result) bool { return o.Criterion == result.Criterion && isPlainFailure(o) }
		return mayChange(result) && !slices.ContainsFunc(other.results, failsToo)
	})
	return nil
}

// stuckContainers also returns what the first one lacked.
func (r *review) stuckContainers() (stuck []place, reason string) {
	consider := func(pod *corev1.Pod, name string) {
		c := imagemodel.Guess{Namespace: pod.Namespace, Pod: pod.Name, Container: name}
		var lack string
		if g, met := r.guessOf(c, imagemodel.GuessedPeer); met {
			lack = g.What + " is not simulated"
		} else if missing := r.missingFilesIn(c); len(missing) > 0 {
			lack = missingFiles(missing[0])
		}
		if lack != "" && !r.didNotRun(c) {
			stuck = append(stuck, place{workloadOf(pod), name})
			const format = "%s; decide whether container %s of Pod %s/%s works"
			reason = cmp.Or(reason, fmt.Sprintf(format, lack, name, pod.Namespace, pod.Name))
		}
	}
	for _, pod := range r.pods {
		for _, s := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
			hasStarted := s.State.Waiting == nil || s.LastTerminationState.Terminated != nil
			isDone := s.State.Terminated != nil && s.State.Terminated.ExitCode == 0
			if hasStarted && !s.Ready && !isDone {
				consider(pod, s.Name)
			}
		}
	}
	for _, c := range r.crashes {
		consider(c.pod, c.status.Name)
	}
	return stuck, reason
}
