package drill

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/inspect/diagnose"
)

// accusations has what a report may blame, and what a fault must then have touched: an object, a field or a file.
var accusations = []struct{ report, touched string }{
	{`(probe|path|port|command) is likely wrong`, `Probe`},
	{`hook is likely wrong`, `lifecycle`},
	{`likely misspelled|lacks a command`, `command|image|manifests`},
	{`likely too low|short of memory`, `resources|LimitRange`},
	{`name is likely wrong|no image with that name`, `image|manifests`},
	{`likely has the wrong port|no such Service\. It likely means`, `ConfigMap|env`},
	{`targetPort is|wrong targetPort`, `targetPort`},
	{`Service selects pods|selector likely`, `selector`},
	{`networkpolicy/`, `NetworkPolicy`},
	{`role or binding|It names serviceaccount`, `Role`},
	{`LimitRange`, `LimitRange`},
	{`resourcequota/`, `ResourceQuota`},
	{`scheduler \S+ is likely not running`, `scheduler`},
	{`controller manager`, `controller-manager`},
	{`kubelet of \S+ has stopped`, `kubelet`},
	{`provisioner|metrics server|finalizer`, `^$`}, // no fault involves these
}

// The cause is known because the test made it: the shop works for five minutes, and then gets one fault.
func TestDiagnoseBlamesOnlyWhatChanged(t *testing.T) {
	levels := map[string]Options{}
	faults := faultsNamed(t)
	if thorough {
		for _, f := range adminFaults(t) {
			levels[f.Name] = admin
			faults = append(faults, f)
		}
	} else {
		rand.New(rand.NewPCG(1, 1)).Shuffle(len(faults), reflect.Swapper(faults))
		faults = append(faults[:1], faultsNamed(t, "mount-path", "service-port")...)
	}
	for _, f := range faults {
		t.Run(f.Name, func(t *testing.T) {
			s := startWith(t, levels[f.Name])
			s.pass(5 * time.Minute)
			wantNoFinding(t, "before the fault", diagnoseAll(t, s.desk.Database()))
			must(t, s.injectAll(t.Context(), f))
			s.pass(3 * time.Minute)
			report := diagnoseAll(t, s.desk.Database())
			if f.Node == "" && !slices.Contains(undiagnosable, f.Name) {
				report = s.awaitFindings()
			}
			t.Log(report.Text(screen.Screen{}))
			for _, found := range report.Findings {
				s.wantFairBlame(found)
			}
		})
	}
}

func (s student) wantFairBlame(found diagnose.Finding) {
	s.t.Helper()
	i := s.incidents[0]
	touched := fmt.Sprint(i.Objects, i.Set, i.Run)
	said := []string{found.Cause}
	for _, d := range found.Details {
		if d.Topic == "Effect" {
			said = append(said, d.Lines...)
		}
	}
	for _, a := range accusations {
		blamed := regexp.MustCompile(a.report).FindString(strings.Join(said, "\n"))
		if blamed != "" && !regexp.MustCompile(a.touched).MatchString(touched) {
			s.t.Errorf("the report says %q, but the fault touched only %s", blamed, touched)
		}
	}
	// A script on a node has effects through the kubelet, so only the API's faults have writes of their own.
	if found.Since != nil && i.Node == "" && !i.introduced(found.Since) {
		s.t.Errorf("the report blames revision %d, which is not the fault", found.Since.Revision)
	}
}
