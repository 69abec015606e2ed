// Package web holds the pages of a class. They are plain HTML, CSS and JavaScript, with no build step.
// make copies xterm.js and CodeMirror from npm into the xterm directory.
package web

import (
	"embed"
	"errors"
	"io/fs"
	"net/http"
)

// The xterm directory always has a .gitignore, so the package also compiles without the terminal.
//
//go:embed static all:xterm
var files embed.FS

var (
	//go:embed ripple.css
	rippleStyle string
	//go:embed ripple.js
	rippleScript string
)

// RippleAdditions fit the web UI into a pane of the student's page. Each is appended to the UI's file of that name.
var RippleAdditions = map[string]string{"page.css": rippleStyle, "page.js": rippleScript}

// CheckTerminal returns an error if this build has no xterm.js.
func CheckTerminal() error {
	if _, err := fs.Stat(files, "xterm/xterm.js"); err != nil {
		return errors.New("this kuberow was built without the browser terminal (xterm.js); " +
			`install a release binary, or install npm and run "make terminal build"`)
	}
	return nil
}

// Handler serves the student's page at /, the teacher's at /teacher, and their files.
func Handler() http.Handler {
	mux := http.NewServeMux()
	for pattern, name := range map[string]string{"/{$}": "static/student.html", "/teacher": "static/teacher.html"} {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) { http.ServeFileFS(w, r, files, name) })
	}
	mux.Handle("/static/{file}", http.FileServerFS(files))
	mux.Handle("/xterm/{file}", http.FileServerFS(files))
	return mux
}
