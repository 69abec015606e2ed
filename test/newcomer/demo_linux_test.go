package newcomer

import (
	"encoding/xml"
	"flag"
	"fmt"
	"html"
	"os"
	"strings"
	"testing"

	"kuberow/test/e2e"
)

var record = flag.String("record", "", "write the tutorial's animation to this SVG file")

// exchange is a command line and what it printed.
type exchange struct{ command, output string }

func TestDemo(t *testing.T) {
	u := newUser(t)
	e2e.Must(t, os.Mkdir(u.path("bin"), 0o700))
	e2e.Must(t, os.Rename(u.path("kuberow"), u.path("bin/kuberow")))
	serve := "kuberow serve"
	if *record == "" {
		serve += " --secure-port=0"
	}
	welcome, stop := u.serve(serve)
	defer stop()
	run := func(command, want string) exchange { return exchange{command, u.run(command, want)} }

	create := run("kuberow kubectl create deployment web --image=nginx --replicas=2", "created")
	u.run("kuberow kubectl wait --for=condition=Available deployment/web --timeout=3m", "condition met")
	svg := animate([][]exchange{
		{{serve, welcome}},
		{create, run(`kuberow sql "SELECT name, status, node FROM pods"`, "Running")},
		{run("kuberow ripple", "scheduler")},
	})
	e2e.Must(t, xml.Unmarshal([]byte(svg), new(struct{})))
	if *record != "" {
		e2e.Must(t, os.WriteFile(*record, []byte(svg), 0o644))
	}
}

// The animation's geometry in pixels, and its pace in seconds. The output is real, but its timing is not.
const (
	columnWidth, rowHeight, margin = 9, 19, 18
	keystroke, pause, readingTime  = 0.035, 0.6, 4.5
)

// row is a line of the animation, with the times at which it appears and disappears.
type row struct {
	text         string
	number       int
	typed        bool
	shown, ended float64
}

// schedule plays each scene on an empty screen.
func schedule(scenes [][]exchange) (rows []row, now float64) {
	for _, scene := range scenes {
		first := len(rows)
		for _, e := range scene {
			rows = append(rows, row{text: "$ " + e.command, typed: true, shown: now})
			now += float64(len(e.command))*keystroke + pause
			for line := range strings.SplitSeq(strings.TrimRight(e.output, "\n"), "\n") {
				rows = append(rows, row{text: line, shown: now})
				now += keystroke
			}
			now += pause
		}
		now += readingTime
		for i := first; i < len(rows); i++ {
			rows[i].number = i - first + 1
			rows[i].ended = now
		}
	}
	return rows, now
}

// animate returns an SVG image that loops with CSS alone. Where animations are off, it shows the last scene.
func animate(scenes [][]exchange) string {
	rows, duration := schedule(scenes)
	percent := func(seconds float64) string { return fmt.Sprintf("%.2f%%", 100*seconds/duration) }
	var style, body strings.Builder
	height := 0
	for i, r := range rows {
		height = max(height, r.number*rowHeight+2*margin)
		color := "#e3e6eb"
		entrance := percent(r.shown) + "{opacity:1}"
		if r.typed {
			color = "#86d3fb"
			entrance = fmt.Sprintf("%s{opacity:1;clip-path:inset(0 100%% 0 0);animation-timing-function:steps(%d)}"+
				"%s{opacity:1;clip-path:inset(0)}",
				percent(r.shown), len(r.text), percent(r.shown+float64(len(r.text))*keystroke))
		}
		stillOpacity := 0
		if r.ended == duration {
			stillOpacity = 1
		}
		fmt.Fprintf(&style, "@keyframes r%d{0%%{opacity:0}%s%s,100%%{opacity:0}}\n", i, entrance, percent(r.ended))
		fmt.Fprintf(&body, `<text x="%d" y="%d" fill="%s" opacity="%d" style="animation-name:r%d">%s</text>`+"\n",
			margin, margin+r.number*rowHeight-5, color, stillOpacity, i, html.EscapeString(r.text))
	}
	return fmt.Sprintf(svgFrame, 80*columnWidth+2*margin, height, duration, &style, &body)
}

const svgFrame = `<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" viewBox="0 0 %[1]d %[2]d" role="img">
<title>A terminal session with kuberow, recorded by make demo</title>
<style>
text{font:15px ui-monospace,Menlo,Consolas,"DejaVu Sans Mono",monospace;white-space:pre}
@media (prefers-reduced-motion:no-preference){text{animation:%.2fs step-end infinite}}
%s</style>
<rect width="100%%" height="100%%" rx="8" fill="#16181d"/>
%s</svg>
`
