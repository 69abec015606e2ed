package webui_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/tables"
	"kuberow/walkthrough/inspect/webui"
)

func (s *served) run(name, image string) {
	s.t.Helper()
	_, err := s.kubectl("kubectl run "+name).CoreV1().Pods("default").Create(s.t.Context(), &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: name, Annotations: map[string]string{"kuberow.dev/simulate-log": "<b>hi"}},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: image}}},
	}, metav1.CreateOptions{})
	if err != nil {
		s.t.Fatal(err)
	}
}

func (b *browser) shows(selector, text string) {
	b.t.Helper()
	b.until(fmt.Sprintf(`document.querySelector(%q)?.textContent.includes(%q)`, selector, text))
}

func (b *browser) click(selector string) {
	b.t.Helper()
	b.until(fmt.Sprintf(`(e => e && !e.click())(document.querySelector(%q))`, selector))
}

func TestOneFailingPodAmong300(t *testing.T) {
	s := serve(t)
	origin := s.apply("big", 298)
	s.run("talker", "nginx")
	s.run("zz", "nginx:typo")
	b := open(t, s.url+"/?key="+s.links[len(s.links)-1]+"#kind=pods")
	b.until(`document.querySelectorAll('.pod.ready').length === 299`)
	b.shows("#failing", "1 failing pod: zz")
	for _, size := range [][2]int64{{390, 664}, {1366, 768}} {
		b.do(chromedp.EmulateViewport(size[0], size[1]))
		b.until(fmt.Sprintf(`innerWidth === %d && scrollY === 0 && (e => {
			const box = e.getBoundingClientRect();
			return box.right <= innerWidth && document.elementFromPoint(box.right - 2, box.bottom - 2) === e;
		})($('#failing [data-row]'))`, size[0]))
	}
	b.shows("#rows [data-row]", "! zz")
	b.until(`$('.pod.bad').dataset.pod === 'zz' && !!$('.chip.bad')`)

	for presses := 0; b.ask(`document.activeElement.id`) != "question"; presses++ {
		if presses > 14 {
			t.Fatal("the SQL box is more than 14 tab stops away")
		}
		b.do(chromedp.KeyEvent(kb.Tab))
	}
	b.ask(`$('.pod').focus()`)
	b.do(chromedp.KeyEvent(kb.ArrowRight))
	b.until(`document.activeElement === $('.pod:nth-child(2)') && view.at === null`)

	checkGroupTimes(s, b, origin)
	checkKeyboard(b)
	checkTableControls(b)

	b.click("[data-key=Next]")
	b.shows("#pages", "Page 2 of 12, 300 objects")
	b.ask(`$('#filter').focus()`)
	b.do(chromedp.KeyEvent("run TALK"))
	b.shows("#rows [data-row]", "talker")
	b.click("#rows [data-row]")
	for tab, want := range map[string]string{"yaml": "image: nginx", "history": "by scheduler", "logs": "<b>hi"} {
		b.click(".tabs [data-tab=" + tab + "]")
		b.shows("#row:has([data-tab="+tab+"][aria-pressed=true])", want)
	}

	b.ask(`$('#question').value = 'SELECT count(*) || " pods" FROM live WHERE resource = "pods"'.replaceAll('"', "'")`)
	b.click("#ask")
	b.shows("#answer td", "300 pods")
	b.ask(fmt.Sprintf(`go({ at: %d })`, origin))
	b.do(chromedp.Reload())
	b.shows("#answer", fmt.Sprintf("1 row at revision %d", origin))
	b.until(`$('#answer td').textContent === '0 pods' && $('#filter').value === 'run TALK'`)
	b.click("#listtables")
	b.shows("#answer", "one row per pod, a group of containers")
}

func TestEveryKindHasATable(t *testing.T) {
	s := serve(t)
	s.apply("web", 1)
	state := fmt.Sprintf("/state?at=%d&kind=", s.running.Store().Revision())
	for _, table := range tables.All() {
		if got := s.get(state + table.Name + "&namespace=*&filter=e"); !strings.Contains(got, `"heads":["`) {
			t.Errorf("%s: %.200s", table.Name, got)
		}
	}
	if got := s.get(state + "deployments&namespace=kube-system"); !strings.Contains(got, `"rows":[]`) {
		t.Errorf("another namespace shows %.300s", got)
	}
}

func TestSQLAtARevisionAsCSV(t *testing.T) {
	s := serve(t)
	first := s.secret("first")
	s.secret("second")
	for query, want := range map[string]string{
		`SELECT name FROM secrets`:                          "name\nfirst\n",
		`SELECT count(*) + 1 AS revisions FROM request`:     fmt.Sprintf("revisions\n%d\n", first),
		`SELECT '=1+1' a, -2 b, NULL c, 'x,"y"' d, x'ff' e`: `'=1+1,-2,,"x,""y""",ff` + "\n",
		`SELECT printf('%.3000c', 'x') AS long`:             strings.Repeat("x", 3000) + "\n",
		`SELECT name FROM secrets_row`:                      "name\nfirst\n",
		`SELECT count(*) AS n FROM unhealthy_pods`:          "n\n0\n",
		`.describe clock`:                                   "now,in Unix seconds\n",
		`SELECT verdict FROM pods`:                          ".describe pods lists its columns\n",
		`.backup x`:                                         "SELECT * FROM start_here\n",
		`SELECT * FROM volume_file`:                         "can only be queried at the latest revision\n",
		`SELECT * FROM podz`:                                ".tables lists the tables and views\n",
		`SELECT 1000000.0 * 3, 0.00001, 1e300`:              "3000000,0.00001,1e+300\n",
	} {
		if _, got := s.send("POST", fmt.Sprintf("/sql?format=csv&at=%d", first), query); !strings.HasSuffix(got, want) {
			t.Errorf("%s: got %.200q, want %.200q", query, got, want)
		}
	}
}

func TestClassPortServesNoLogs(t *testing.T) {
	s := serve(t)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	config := webui.Config{Store: s.running.Store(), SQL: s.running.Database(), Kubeconfig: s.running.Kubeconfig()}
	if err := webui.Class(t.Context(), l, config, "", io.Discard); err != nil {
		t.Fatal(err)
	}
	class := &served{t: t, url: "http://" + l.Addr().String()}
	for port, want := range map[*served]int{s: http.StatusBadRequest, class: http.StatusNotFound} {
		if status, text := port.send("GET", "/podlogs?id=1", ""); status != want {
			t.Errorf("got %d %s, want %d", status, text, want)
		}
	}
}
