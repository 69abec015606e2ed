//go:build linux

package class

import (
	"encoding/json"
	"regexp"
	"strings"
	"syscall"
	"testing"
)

// draft is the page's copy of the file for which a command waits.
type draft struct {
	*student
	name, text string
}

// awaitDraft waits for a draft that has another name than before.
func (s *student) awaitDraft(before string) *draft {
	s.t.Helper()
	d := &draft{student: s}
	eventually(s.t, "the editor to open", func() (bool, any) {
		d.name = s.view().Status.Draft
		return d.name != "" && d.name != before, &s.screen
	})
	check(s.t, json.Unmarshal([]byte(s.must("file?name="+d.name, nil)), &d.text))
	return d
}

func (s *student) beginEdit() *draft {
	s.t.Helper()
	s.awaitView(`"draft":""`)
	s.screen.reset()
	s.press("kubectl edit configmap menu\r")
	return s.awaitDraft("")
}

// replace returns when the page would show the text as saved.
func (d *draft) replace(from, to string) {
	d.t.Helper()
	text := strings.Replace(d.text, from, to, 1)
	d.must("file?assignment=1", map[string]string{"name": d.name, "text": text, "before": d.text})
	d.text = text
}

func (d *draft) verdict(save bool) map[string]any {
	return map[string]any{"name": d.name, "text": d.text, "save": save}
}

var logLine = regexp.MustCompile(`\d{4}/\d\d/\d\d \d\d:\d\d:\d\d .*`)

func TestInterruptedEditLosesNothing(t *testing.T) {
	h := newHub(t).start()
	ada := h.join("Ada")
	ada.run("kubectl create configmap menu --from-literal=tea=green")
	const tea = "kubectl get configmap menu -o jsonpath={.data.tea}; ls"

	first := ada.beginEdit()
	first.replace("tea: green", "tea: 3")
	ada.must("draft", first.verdict(true))
	rejected := ada.awaitDraft(first.name)
	if !strings.Contains(rejected.text, "tea: 3") || !regexp.MustCompile(`(?m)^#.*string`).MatchString(rejected.text) {
		t.Fatalf("the rejected edit lacks its text or the server's message:\n%s", rejected.text)
	}

	// A second tab cannot discard what it has not seen.
	otherTab := (&student{client: ada.client}).connect().awaitDraft("")
	rejected.replace("tea: 3", "tea: mint")
	otherTab.refused("draft", otherTab.verdict(false), "changed elsewhere")

	h.stop(syscall.SIGKILL)
	h.start()
	ada.views.reset()
	resumed := ada.connect().awaitDraft("") // as after a reload
	if resumed.name != rejected.name || resumed.text != rejected.text {
		t.Fatalf("the draft became %s:\n%s", resumed.name, resumed.text)
	}
	ada.must("draft", resumed.verdict(true))
	ada.await(`(?s)configmap/menu edited.* \$ `)
	if line := logLine.FindString(ada.screen.String()); line != "" {
		t.Errorf("the terminal shows the log line %s", line)
	}
	ada.expect(tea, "^mint$")

	canceled := ada.beginEdit()
	canceled.replace("mint", "black")
	ada.must("draft", canceled.verdict(false))
	ada.await(`(?s)Edit cancelled.* \$ `) //nolint:misspell // kubectl's message
	ada.expect(tea, "^mint$")

	interrupted := ada.beginEdit()
	interrupted.replace("mint", "white")
	ada.press("\x03")
	ada.awaitView(`"draft":""`)
	ada.expect("grep tea: "+interrupted.name, "white")

	replaced := ada.beginEdit()
	replaced.replace("mint", "red")
	ada.must("restart", struct{}{})
	ada.awaitClose()
	ada.connect().awaitView("copy your changes from the file " + replaced.name)
	ada.awaitView(`"draft":""`)
	ada.expect("grep tea: "+replaced.name, "red")

	ada.expect("KUBE_EDITOR='busybox sed -i s/mint/own/' kubectl edit configmap menu; "+tea, "edited\nown")
}
