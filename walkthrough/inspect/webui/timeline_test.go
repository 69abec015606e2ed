package webui_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"kuberow/sqlstore"
)

// compareInBrowser checks that a saved page draws the same table and Raft log as the live one at each past revision.
// It returns the text of them all.
func (s *saver) compareInBrowser(kind string) string {
	s.t.Helper()
	file := filepath.Join(s.t.TempDir(), "saved.html")
	s.must(os.WriteFile(file, []byte(s.get("/save")), 0o600))
	first := s.save().StatesFrom + 1
	b := open(s.t, "about:blank")
	draw := func(url string) string {
		b.do(chromedp.Navigate(url + "#kind=" + kind))
		b.until(`typeof state === 'object' && !!state`)
		// Only the live page diagnoses the past, which colors and reorders rows.
		b.ask(fmt.Sprintf(`(async () => {
			const all = [];
			for (let at = %d; at < feed.last; at++) {
				redirect({ at });
				while (state?.revision !== at || !states.key.includes('at=' + at + '&kind')) {
					await new Promise(resolve => setTimeout(resolve));
				}
				const rows = [...document.querySelectorAll('#objects button')].map(e => e.textContent.slice(1).trim());
				all.push([at, ...rows.sort(), $('#raft small').textContent, JSON.stringify(state.log.lanes)].join(' | '));
			}
			window.drawings = all.join('\n');
		})()`, first))
		b.until(`!!window.drawings`)
		return b.ask(`drawings`)
	}
	live := draw(s.url)
	saved := strings.Split(draw("file://"+file), "\n")
	for i, want := range strings.Split(live, "\n") {
		s.expectEqual("the saved page", saved[i], want)
	}
	return live
}

func TestSavedPageFollowsTheRevision(t *testing.T) {
	store := generateHistory(t, 4, 40)
	tx, err := store.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	const restarted = `{"kind":"Pod","metadata":{"name":"again","creationTimestamp":"2001-09-09T02:00:00Z"},
		"spec":{"containers":[{"name":"c"}]},"status":{"phase":"Running","containerStatuses":[{"name":"c",
		"restartCount":2,"state":{"running":{}},"lastState":{"terminated":{"finishedAt":"2001-09-09T02:03:10Z"}}}]}}`
	for i, key := range []string{"/registry/pods/default/again", "/a", "/b", "/c"} {
		request := sqlstore.Request{At: (1e9 + 1000 + 7*int64(i)) * 1e9, User: "admin", Command: "kubectl apply"}
		put := sqlstore.Op{Type: sqlstore.OpPut, Key: key, Value: []byte(restarted)}
		command := &sqlstore.Command{Request: request, Txn: &sqlstore.Txn{Then: []sqlstore.Op{put}}}
		if result := tx.Apply(tx.Applied()+1, command); result.Err != nil {
			t.Error(result.Err)
		}
	}
	if err := tx.Commit(); err != nil {
		t.Fatal(err)
	}
	expectInOrder(t, newSaver(t, store).compareInBrowser("pods"), `2 \(10s ago\)`, `2 \(17s ago\)`, `2 \(24s ago\)`)
}
