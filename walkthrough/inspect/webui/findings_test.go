package webui_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
)

// breakThings creates one broken object of each kind whose status reports no error, and a pod that lacks a ConfigMap.
func (s *served) breakThings() {
	s.t.Helper()
	const badPods = `"selector":{"matchLabels":{"app":"%s"}},
		"template":{"metadata":{"labels":{"app":"%[1]s"}},"spec":{"containers":[{"name":"c","image":"nginx:typo"}]}}`
	s.createWorkload(appsAPI+"statefulsets", fmt.Sprintf(badPods, "db"))
	s.createWorkload(appsAPI+"daemonsets", fmt.Sprintf(badPods, "agent"))
	s.createWorkload(coreAPI+"services", `"selector":{"app":"db"},"ports":[{"port":80}]`)
	s.createWorkload(coreAPI+"persistentvolumeclaims",
		`"storageClassName":"nonsense","accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}}`)
	s.createWorkload(coreAPI+"pods",
		`"containers":[{"name":"c","image":"nginx","envFrom":[{"configMapRef":{"name":"settings"}}]}]`)
	s.advance(2 * time.Minute)
}

func (b *browser) showsBrokenKinds() {
	b.t.Helper()
	for _, kind := range []string{"statefulset", "daemonset", "service", "persistentvolumeclaim"} {
		b.shows("#failing", "1 failing "+kind+": w (")
		b.click("#failing [data-kind=" + kind + "s]")
		b.until(fmt.Sprintf(`state.kind === '%ss' && document.querySelectorAll('#rows .bad').length === 1`, kind))
	}
}

func TestRedFollowsTheDiagnosis(t *testing.T) {
	const serverImage = `"template":{"spec":{"containers":[{"name":"c","image":"nginx"}]}}`
	s := serve(t, deterministic)
	healthy := s.running.Store().Revision()
	s.breakThings()
	broken := s.running.Store().Revision()
	pod := column[int64](s, `SELECT id FROM live WHERE key = '/registry/pods/default/w'`)[0]
	b := s.openAt(fmt.Sprint("row=", pod))
	b.showsBrokenKinds()
	b.shows("#diagnosis article", "configmap/settings")
	b.audit("failing objects")

	// The open panel, the table and the banner follow the repairs.
	s.as("ann", "POST", coreAPI+"configmaps", `{"metadata":{"name":"settings"}}`)
	s.as("ann", "PATCH", appsAPI+"daemonsets/w", `{"spec":{`+serverImage+`}}`)
	s.advance(2 * time.Minute)
	b.shows("#diagnosis", "No rule finds a problem")
	b.until(`!$('#failing [data-kind=daemonsets]') && !!$('#failing [data-kind=statefulsets]')`)
	b.click("[data-tab=yaml]")
	b.shows("#row .yaml", "phase: Running")

	b.ask(fmt.Sprintf(`go({ at: %d, tab: null })`, broken))
	b.showsBrokenKinds()
	b.shows("#diagnosis article", "configmap/settings")
	b.ask(fmt.Sprintf(`go({ at: %d })`, healthy))
	b.shows("#diagnosed", fmt.Sprintf("Diagnosed at revision %d.", healthy))
	b.shows("#row", "does not exist at this revision")
	b.until(`!$('#failing p')`)
}

func TestASavedPageShowsOneMoment(t *testing.T) {
	s := serve(t, deterministic)
	s.breakThings()
	origin := s.apply("web", 30)
	s.advance(10 * time.Second)
	next, end := s.events(0)
	for next().Last < s.running.Store().Revision() {
	}
	end()
	file := filepath.Join(t.TempDir(), "saved.html")
	s.must(os.WriteFile(file, []byte(s.get("/save")), 0o600))
	b := open(t, "file://"+file+"#kind=pods")
	b.do(chromedp.EmulateViewport(1280, 800))
	b.until(`document.querySelectorAll('#rows [data-row]').length === 35`)
	b.showsBrokenKinds()
	b.ask(`go({ kind: 'nodes', tab: 'yaml' })`)
	b.shows("#rows [data-row]", "node-1")
	b.click("#rows [data-row]")
	b.shows("#row .yaml", "kind: Node")
	b.audit("a saved page")

	b.ask(`go({ kind: 'deployments' })`)
	b.shows("#rows [data-row]", "web")
	b.click("#rows [data-row]")
	b.shows("#row .yaml", "readyReplicas: 30")
	want := s.yamlAt(origin, []string{appsAPI + "deployments/web"})[0]
	if got := b.panelYAML(origin); got != want {
		t.Errorf("at its creation, the Deployment is\n%s\nwant:\n%s", got, want)
	}
	b.shows("#diagnosed", "no diagnosis of this revision")
	b.ask(`history.back()`)
	b.shows("#row .yaml", "readyReplicas: 30")
}
