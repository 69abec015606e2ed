package kubelet_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/podsupport"
)

// inspectingRuntime gives the same result for every container.
type inspectingRuntime struct {
	limitedRuntime
	missing []string
	err     error
}

func (r inspectingRuntime) MissingSecurity(context.Context, string, *corev1.Pod, *corev1.Container) ([]string, error) {
	return r.missing, r.err
}

// The first kubelet stands for an earlier release, which started every pod.
func TestAdoptedPodsAreWarnedAboutOnceAndKeepRunning(t *testing.T) {
	for name, c := range map[string]struct {
		spec    string
		lacks   podsupport.Ability
		missing []string
		err     error
		want    string
	}{
		"confined": {spec: localAppArmor},
		"refused":  {spec: "hostUsers: false", lacks: podsupport.UserNamespaces, want: "restarted: can't set"},
		"rejected": {spec: localAppArmor, lacks: podsupport.AppArmor, want: "restarted: Cannot enforce AppArmor"},
		"warned":   {spec: "resources: {limits: {cpu: 1}}", lacks: podsupport.CPULimits, want: "is not enforced"},
		"ignored":  {spec: localAppArmor, missing: []string{"appArmorProfile"}, want: "from its appArmorProfile"},
		"unknown":  {spec: localAppArmor, err: errors.New("timeout"), want: "Cannot check"},
	} {
		t.Run(name, func(t *testing.T) {
			w, engine := onEngineWithout(t, c.spec)
			w.until("p", "ready", func() bool { return w.ready("p") })
			w.k.Stop()
			w.events = nil

			w.start(inspectingRuntime{limitedRuntime{engine, podsupport.Gaps{{Ability: c.lacks}}}, c.missing, c.err})
			w.rest("p")
			w.edit("p", func(p *corev1.Pod) { p.Labels = map[string]string{"causes": "another-sync"} })
			w.rest("p")

			isWanted := func(e string) bool {
				return strings.Contains(e, "Warning NotApplied") && strings.Contains(e, c.want)
			}
			warnedOnce := len(w.events) == 1 && slices.ContainsFunc(w.events, isWanted)
			if c.want == "" && len(w.events) > 0 || c.want != "" && !warnedOnce {
				t.Errorf("got the events %q, want %q", w.events, c.want)
			}
			if status := w.pod("p").Status.ContainerStatuses[0]; !status.Ready || status.RestartCount != 0 {
				t.Errorf("status = %+v", status)
			}
		})
	}
}
