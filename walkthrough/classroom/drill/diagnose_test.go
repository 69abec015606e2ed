package drill

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/screen"
	"kuberow/server/datadir"
	"kuberow/walkthrough/inspect/diagnose"
)

// The rows do not show which host customers ask for, or which programs a script needs.
var undiagnosable = []string{"ingress-host", "wrong-image"}

// thorough is set by the build tag drills.
var thorough bool

func diagnoseAll(t *testing.T, db *sqlx.DB) *diagnose.Report {
	t.Helper()
	report, err := diagnose.Run(t.Context(), db, diagnose.Options{})
	must(t, err)
	return report
}

func wantNoFinding(t *testing.T, when string, report *diagnose.Report) {
	t.Helper()
	if len(report.Findings) > 0 {
		t.Errorf("%s:\n%s", when, report.Text(screen.Screen{}))
	}
}

// The first finding must name the write and the field of the fault, and no other may claim a certain cause.
func TestDiagnoseFindsEachFault(t *testing.T) {
	faults := faultsNamed(t)
	if !thorough {
		faults = faultsNamed(t, "limit-range", "mount-path", "policy-peer", "role-verb")
	}
	for _, f := range faults {
		t.Run(f.Name, func(t *testing.T) { start(t, f).wantDiagnosis() })
	}
}

func (s student) wantDiagnosis() {
	i := s.incidents[0]
	must(s.t, datadir.Clock(s.t.Context(), s.desk.Cluster().DataDir(), 70*time.Second, io.Discard))
	if slices.Contains(undiagnosable, i.Name) {
		wantNoFinding(s.t, "no rule can know this fault", diagnoseAll(s.t, s.desk.Database()))
		return
	}
	report := s.awaitFindings()
	if !i.introduced(report.Findings[0].Since) {
		s.t.Errorf("the first finding does not name the fault:\n%s", report.Text(screen.Screen{}))
	}
	for _, f := range report.Findings[1:] {
		if f.Certain && !i.introduced(f.Since) {
			s.t.Errorf("a certain finding has another cause:\n%s", report.Text(screen.Screen{}))
		}
	}
}

// introduced reports whether a write is one of the incident's, and names a field that the fault sets.
func (i *incident) introduced(w *diagnose.Write) bool {
	isSame := func(c change) bool {
		return w != nil && c.by.Revision == w.Revision && strings.EqualFold(string(c.object), w.Object)
	}
	if !slices.ContainsFunc(i.changes, isSame) {
		return false
	}
	toField := strings.NewReplacer("~1", "/", "/", ".")
	toDots := strings.NewReplacer("[", ".", "]", "")
	for pointer := range i.Set {
		field := toField.Replace(pointer[1:]) + "."
		isInside := func(c diagnose.Change) bool { return strings.HasPrefix(toDots.Replace(c.Field)+".", field) }
		if slices.ContainsFunc(w.Changes, isInside) {
			return true
		}
	}
	return i.Create != nil && w.Action == "created"
}

// Every revision from the cluster's start to the shop's deletion is a normal state. CI checks a seeded sample.
func TestDiagnoseIsQuietDuringNormalChanges(t *testing.T) {
	s := start(t)
	for _, command := range []string{
		`kubectl patch deployment/web -p 'spec: {strategy: {type: RollingUpdate}}'`,
		"kubectl set env deployment/web WARMUP_SECONDS=15",
		"kubectl scale deployment/web --replicas=4",
		"kubectl scale deployment/web --replicas=1",
		"kubectl rollout restart deployment/catalog",
		"kubectl delete ingress/shop service/web deployment/web",
		"kubectl delete networkpolicy/catalog service/catalog deployment/catalog pvc/catalog-data",
	} {
		s.run(command)
		must(t, datadir.Clock(t.Context(), s.desk.Cluster().DataDir(), 50*time.Second, io.Discard))
	}
	var revisions []int64
	must(t, s.desk.Database().Select(&revisions, `SELECT revision FROM request
		WHERE key NOT GLOB '/registry/leases/*' AND key NOT GLOB '/registry/events/*'`))
	if !thorough {
		rand.New(rand.NewPCG(1, 1)).Shuffle(len(revisions), reflect.Swapper(revisions))
		revisions = revisions[:4]
	}
	for _, revision := range revisions {
		db, err := datadir.OpenAt(t.Context(), s.desk.Cluster().DataDir(), datadir.Moment{Revision: revision})
		must(t, err)
		wantNoFinding(t, fmt.Sprint("at revision ", revision), diagnoseAll(t, db))
		must(t, db.Close())
	}
}

// export lists all objects of the kinds as JSON. Unlike run, it keeps kubectl's log messages out of the result.
func (s student) export(kinds []string) []byte {
	s.t.Helper()
	self, err := os.Executable()
	must(s.t, err)
	cmd := exec.CommandContext(s.t.Context(), self, "get", strings.Join(kinds, ","), "--all-namespaces", "-o", "json")
	cmd.Args[0] = "kubectl"
	cmd.Env = s.desk.Env()
	cmd.Stderr = s.t.Output()
	output, err := cmd.Output()
	must(s.t, err)
	return output
}

func TestDiagnoseIsQuietIfAnExportLacksKinds(t *testing.T) {
	s := start(t)
	s.run("kubectl create poddisruptionbudget web --selector=app=web --min-available=1")
	must(t, s.advanceClock(t.Context()))
	exports := map[string][]string{}
	kinds := strings.Fields(`pods deployments replicasets services endpointslices ingresses ingressclasses configmaps
		secrets serviceaccounts roles rolebindings networkpolicies pvc pv storageclasses nodes namespaces events pdb`)
	var all struct{ Items []json.RawMessage }
	must(t, json.Unmarshal(s.export(kinds), &all))
	for _, item := range all.Items {
		kind, _ := refOf(item).split()
		exports[kind] = append(exports[kind], ","+string(item))
	}
	count := 4
	if thorough {
		count = 60
	}
	for seed := range count {
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		items := ""
		var removed []string
		for _, kind := range slices.Sorted(maps.Keys(exports)) {
			if random.IntN(3) == 0 {
				removed = append(removed, kind)
				continue
			}
			for i, item := range exports[kind] { // as if kubectl get had been given names
				if seed%2 == 1 && random.IntN(3) == 0 {
					removed = append(removed, fmt.Sprint(kind, " ", i))
				} else {
					items += item
				}
			}
		}
		dir := t.TempDir()
		file := filepath.Join(dir, "export.json")
		must(t, os.WriteFile(file, []byte(`{"apiVersion":"v1","kind":"List","items":[`+items[1:]+`]}`), 0o600))
		s.run(fmt.Sprintf("kuberow import '%s' --data-dir '%s'", file, filepath.Join(dir, "data")))
		db, err := datadir.OpenToRead(filepath.Join(dir, "data"))
		must(t, err)
		report := diagnoseAll(t, db)
		must(t, db.Close())
		wantNoFinding(t, fmt.Sprint("without ", removed), report)
		if text := report.Text(screen.Screen{}); !strings.Contains(text, "in what could be checked") {
			t.Errorf("without %s, the report is an all-clear:\n%s", removed, text)
		}
	}
}

func TestDiagnoseCountsAsAHint(t *testing.T) {
	s := &session{drill: &drill{}, result: symptom("503")}
	for _, line := range []string{
		"kuberow diagnose", "kuberow at 5 -- kuberow diagnose", "kuberow diagnose --help", "kubectl get diagnose",
	} {
		s.countDiagnosis(strings.Fields(line), 0)
	}
	if s.diagnoses != 2 {
		t.Errorf("got %d hints, want 2", s.diagnoses)
	}
}
