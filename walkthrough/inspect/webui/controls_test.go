package webui_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// shownTable is the part of a response of /state that describes the table.
type shownTable struct {
	Heads []string
	Rows  []struct {
		ID      int64
		Cells   []any
		Failure string
	}
	Total, Pages int
	Sort         string
}

func (s *served) table(revision int64, kind, parameters string) (table shownTable) {
	s.t.Helper()
	text := s.get(fmt.Sprintf("/state?at=%d&kind=%s&%s", revision, kind, parameters))
	if err := json.Unmarshal([]byte(text), &table); err != nil {
		s.t.Fatal(err)
	}
	return table
}

// A sort covers all pages. The reference is the order in which the database lists the creation times.
func TestTableIsSortedAcrossPages(t *testing.T) {
	s := newSaver(t, generateHistory(t, 5, 600))
	revision := s.store.Revision()
	want := s.numbers(`SELECT unixepoch(value ->> '$.metadata.creationTimestamp') FROM live JOIN kv USING (id)
		WHERE live.key GLOB '/registry/pods/*' AND json_valid(value) ORDER BY 1`)
	for _, order := range []string{"-AGE", "AGE"} {
		var got []int64
		for page := 1; page <= s.table(revision, "pods", "namespace=*&rows=4").Pages; page++ {
			table := s.table(revision, "pods", fmt.Sprintf("namespace=*&rows=4&sort=%s&page=%d", order, page))
			s.expectEqual("order", table.Sort, order)
			for _, row := range table.Rows {
				if created, isTime := row.Cells[slices.Index(table.Heads, "AGE")].(float64); isTime {
					got = append(got, int64(created))
				}
			}
		}
		s.expectEqual("creation times by "+order, got, want)
		slices.Reverse(want)
	}
	s.expectEqual("several pages", len(want) > 8, true)
	plain := s.table(revision, "pods", "")
	s.expectEqual("an unknown column", s.table(revision, "pods", "sort=NONSENSE&rows=-1"), plain)
}

func TestSavedPageHasFailingObjectsFirst(t *testing.T) {
	for seed := range uint64(3) {
		s := newSaver(t, generateHistory(t, seed, 200))
		s.get("/findings")
		failing := s.failing(s.store.Revision())
		s.page.LimitSave(len(failing), unlimited, time.Hour) // less than the newest command alone
		a := s.save()
		s.compare(a)
		s.expectEqual("some objects fail and some commands are omitted", len(failing) > 0 && len(a.Omitted) > 0, true)
		for _, id := range failing {
			s.expectEqual(fmt.Sprint("row ", id, " is saved"), a.Rows[id] != nil && a.YAML[id] != "", true)
		}
	}
}

// checkGroupTimes compares the times of a Deployment's new pods with the database, and scrolls under the headings.
func checkGroupTimes(s *served, b *browser, origin int64) {
	s.t.Helper()
	created := column[int64](s, `SELECT (at - (SELECT at FROM request WHERE revision = ?1)) / 1000000
		FROM request JOIN kv ON mod_revision = revision
		WHERE origin = ?1 AND version = 1 AND kv.key GLOB '/registry/pods/*' ORDER BY 1`, origin)
	b.ask(`go({ at: feed.commands[1].revision - 1 })`)
	b.until(fmt.Sprintf(`[...document.querySelectorAll('#lanes .time')].some(e =>
		e.textContent === span(%d) + ' to ' + span(%d))`, created[0], created[len(created)-1]))
	b.ask(`scrollBy(0, $('#lanes').getBoundingClientRect().top + 60)`)
	b.until(`[...document.querySelectorAll('#lanes .name')].every(e => {
		const box = e.getBoundingClientRect();
		return document.elementFromPoint(box.left + 2, box.top + 6) === e;
	})`)
	b.ask(`go({ at: null })`)
	b.until(`state.revision === feed.last`)
}

func checkKeyboard(b *browser) {
	b.t.Helper()
	b.ask(`$('#rows [data-key=NAME]').focus()`)
	b.do(chromedp.KeyEvent(kb.Tab + kb.ArrowDown + kb.ArrowDown + kb.ArrowDown))
	b.do(chromedp.KeyEvent(kb.Enter))
	b.until(`document.activeElement === $('#row') && !!$('#row h3')`)
	b.do(chromedp.KeyEvent(kb.Tab))
	b.until(`document.activeElement.matches('#row button')`)
	b.do(chromedp.KeyEvent(kb.Escape))
	b.until(`$('#row').hidden && document.activeElement === $('#rows [data-key="3"]')`)
	b.do(chromedp.KeyEvent(kb.Tab))
	b.until(`document.activeElement.textContent === 'Next'`)

	b.ask(`(document.activeElement.blur(), go({ at: feed.commands[0].revision }))`)
	b.until(`drawn.ripple.origin === feed.commands[0].revision`)
	b.ask(`play()`)
	b.do(chromedp.KeyEvent(kb.End))
	if got := b.ask(`[playing, view.at]`); got != "0," {
		b.t.Errorf("after End, the replay and the revision are %s", got)
	}
}

// checkTableControls expects 300 pods, of which zz fails and talker is the next by name.
func checkTableControls(b *browser) {
	b.t.Helper()
	const rows = `document.querySelectorAll('#rows [data-row]')`
	b.click("[data-rows='100']")
	b.until(rows + `.length === 100`)
	b.click("#rows [data-key=NAME]")
	b.shows("#rows [data-row]", "big-")
	b.click("#rows [data-key=NAME]")
	b.shows("#rows [data-key=NAME]", "NAME↓")
	b.do(chromedp.Reload())
	b.until(rows + `.length === 100 && ` + rows + `[1].textContent.includes('talker')`)
	b.click("#rows [data-key=NAME]")
	b.click("[data-rows='25']")
	b.until(rows + `.length === 25 && ` + rows + `[0].matches('.bad') && ` + rows + `[1].textContent.includes('big-')`)
}
