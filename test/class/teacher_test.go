//go:build linux

package class

import (
	"encoding/csv"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"kuberow/internal/base/archive"
	"kuberow/test/e2e"
)

// setClock stops the clock of a hub with "--clock-file clock" at a time in RFC 3339 format.
func (h *hub) setClock(text string) {
	now, err := time.Parse(time.RFC3339, text)
	check(h.t, err)
	next := filepath.Join(h.dir, "next-clock")
	check(h.t, os.WriteFile(next, nil, 0o600))
	check(h.t, os.Chtimes(next, now, now))
	check(h.t, os.Rename(next, filepath.Join(h.dir, "clock")))
}

// follow signs in with a personal link, and starts no container.
func (h *hub) follow(link string) *student {
	_, key, _ := strings.Cut(link, "#")
	s := &student{client: h.newClient()}
	s.must("login", map[string]string{"role": "student", "key": key})
	return s
}

// byteOrderMark starts the CSV files that the page saves.
const byteOrderMark = "\uFEFF"

// columns returns some columns of a CSV file, with one line per row.
func (h *hub) columns(file string, headings ...string) (lines []string) {
	rows, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(file, byteOrderMark))).ReadAll()
	check(h.t, err)
	for _, row := range rows[1:] {
		var cells []string
		for _, heading := range headings {
			cells = append(cells, row[slices.Index(rows[0], heading)])
		}
		lines = append(lines, strings.Join(cells, "|"))
	}
	return lines
}

// answer sets the response to the page's confirmations, and keeps the last question in window.asked.
func (b *tab) answer(yes bool) {
	b.eval(fmt.Sprintf(`window.confirm = text => (window.asked = text, %t)`, yes))
}

// fill waits for a dialog, and takes pairs of an element's ID and its value.
func (b *tab) fill(pairs ...string) {
	b.t.Helper()
	b.await(`document.querySelector('dialog[open]') !== null`, "true")
	for pair := range slices.Chunk(pairs, 2) {
		b.choose(pair[0], pair[1])
	}
}

// finish clicks a button of the open dialog, and waits until that closes.
func (b *tab) finish(button string) {
	b.t.Helper()
	b.click("dialog[open]:not([aria-busy])", button)
	b.await(`document.querySelector('dialog[open]')?.innerText ?? 'no dialog'`, "no dialog")
}

func (b *tab) attach(selector, name, contents string) {
	path := filepath.Join(b.t.TempDir(), name)
	check(b.t, os.WriteFile(path, []byte(contents), 0o600))
	b.do(chromedp.SetUploadFiles(chromedp.CSS(selector), []string{path}))
}

// downloaded clicks a button, and returns the file that it downloads.
func (b *tab) downloaded(selector, button, name string) string {
	b.t.Helper()
	dir := b.t.TempDir()
	allowDownloads(b, dir)
	b.click(selector, button)
	var contents []byte
	eventually(b.t, "the download of "+name, func() (bool, any) {
		contents, _ = os.ReadFile(filepath.Join(dir, name))
		return len(contents) > 0, b.eval(`document.body.innerText`)
	})
	return string(contents)
}

// openGrade opens the form for a cell under Scores. The names take the playground's column.
func (b *tab) openGrade(student, assignment int, shown string) {
	b.t.Helper()
	b.click("nav", "Scores")
	b.click(fmt.Sprintf("#scores-%d td:nth-child(%d)", student, assignment), shown)
	b.see("#grading", shown)
}

func (h *hub) kuberow(args ...string) string {
	h.t.Helper()
	command := exec.Command(e2e.Kuberow(h.t), args...)
	command.Dir = h.dir
	out, err := command.Output()
	check(h.t, err)
	return string(out)
}

// edit replaces text in a file of the teacher's.
func (h *hub) edit(name, from, to string) {
	h.t.Helper()
	path := filepath.Join(h.dir, name)
	text, err := os.ReadFile(path)
	check(h.t, err)
	if !strings.Contains(string(text), from) {
		h.t.Fatalf("%s lacks %q", name, from)
	}
	check(h.t, os.WriteFile(path, []byte(strings.Replace(string(text), from, to, 1)), 0o600))
}

func zipFolder(t testing.TB, dir string) []byte {
	folder, err := archive.ReadDir(dir)
	check(t, err)
	packed, err := folder.Zip()
	check(t, err)
	return packed
}

func (b *tab) uploadFolder(dir string) {
	b.click("nav", "Assignments")
	b.attach("#zip", filepath.Base(dir)+".zip", string(zipFolder(b.t, dir)))
}
