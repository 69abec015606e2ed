package crossings

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// readers are the commands that keep the first member's database open while events happen.
type readers struct {
	dir                string
	ui, history, shell *process
	browser            *client
	keyboard           *os.File // the shell's standard input
}

var pageLink = regexp.MustCompile(`(http://[^/\s]+)(/\?key=\S+)\n`)

// openReaders starts the readers, or moves them to a cluster that has replaced theirs.
func (r *run) openReaders() {
	dir := r.members[0].dir
	if r.readers != nil && r.readers.dir == dir || !r.canRestart() {
		return
	}
	r.closeReaders()
	input, keyboard, err := os.Pipe()
	r.must(err)
	open := &readers{
		dir: dir, keyboard: keyboard,
		ui:      r.launch(r.dir, "ui", "--no-browser", dir),
		history: r.launch(r.dir, "history", "--follow", "--kind=configmaps", "--data-dir", dir),
		shell:   r.launchWithInput(r.binary, r.dir, input, "sql", "--data-dir", dir),
	}
	r.readers = open
	r.must(input.Close())

	r.await("the web UI's link", func() error { return expect(pageLink.MatchString(open.ui.output()), open.ui.output()) })
	link := pageLink.FindStringSubmatch(open.ui.output())
	cookies, err := cookiejar.New(nil)
	r.must(err)
	open.browser = &client{url: link[1], http: &http.Client{Jar: cookies, Timeout: *patience}}
	open.browser.send(http.MethodGet, link[2], "")
	r.awaitAnswers(`SELECT 'opened' FROM store`, "opened")
}

// checkReaders waits until each reader shows a new write.
func (r *run) checkReaders() {
	if !r.isWritable() {
		return
	}
	r.openReaders()
	if r.readers == nil {
		return
	}
	o, created := r.createValue(configMaps, "default")
	if !created {
		return
	}
	r.awaitAnswers(fmt.Sprintf(`SELECT key FROM live WHERE key = '/registry/configmaps/default/%s'`, o.name), o.name)
	r.awaitOutput(r.readers.history, o.name)
}

// awaitAnswers runs a query in the web UI until it has the answer, and then once in the shell.
func (r *run) awaitAnswers(query, want string) {
	r.await("the web UI to show "+want, func() error {
		answer := r.readers.browser.send(http.MethodPost, "/sql", query)
		return expect(answer.ok() && bytes.Contains(answer.body, []byte(want)), answer.String())
	})
	_, err := fmt.Fprintln(r.readers.keyboard, query+";")
	r.must(err)
	r.awaitOutput(r.readers.shell, want)
}

func (r *run) awaitOutput(p *process, want string) {
	r.await(fmt.Sprintf("%s to show %s", p.cmd, want), func() error {
		return expect(strings.Contains(p.output(), want), p.output())
	})
}

// closeReaders also checks, if no server is running, that the files stay as they are.
func (r *run) closeReaders() {
	open := r.readers
	if open == nil {
		return
	}
	r.readers = nil
	database := filepath.Join(open.dir, "cluster.db")
	contents := func() []byte { return append(r.readFile(database), r.readFile(database+"-wal")...) }
	for _, p := range []*process{open.shell, open.history, open.ui} {
		before := contents()
		p.stop()
		if len(r.running()) == 0 && !bytes.Equal(contents(), before) {
			r.violate(readersOnlyRead, "%s changed them when it exited", p.cmd)
		}
	}
	r.must(open.keyboard.Close())
}

// readFile returns nothing for a file that does not exist.
func (r *run) readFile(path string) []byte {
	data, err := os.ReadFile(path)
	if !errors.Is(err, fs.ErrNotExist) {
		r.must(err)
	}
	return data
}
