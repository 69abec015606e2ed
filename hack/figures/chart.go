package figures

import (
	"errors"
	"fmt"
	"html"
	"math"
	"strings"
)

// Dimensions of the chart, in pixels.
const (
	margin      = 20
	labelWidth  = 190
	panelsWidth = 650 // shared by the panels
	minPanel    = 300
	valueWidth  = 64 // to the right of a panel's bars
	rowsTop     = 104
	rowHeight   = 24
	barHeight   = 14
	tickSpacing = 40 // at least
)

// The background is opaque, because a page's theme can differ from the color scheme that an image sees.
const chartStyle = `<style>
text { font: 13px system-ui, sans-serif; fill: #1f2328 }
.title { font-size: 17px } .title, .heading { font-weight: 600 }
.tick { font-size: 12px; text-anchor: middle }
.background { fill: #fff } .stripe { fill: #f3f5f7 } .grid { stroke: #d1d9e0 }
.baseline, .range { stroke: #1f2328 }
.better { fill: #0969da } .worse { fill: #bc4c00 }
@media (prefers-color-scheme: dark) {
  text { fill: #e6edf3 }
  .background { fill: #0d1117 } .stripe { fill: #171d26 } .grid { stroke: #30363d }
  .baseline, .range { stroke: #e6edf3 }
  .better { fill: #58a6ff } .worse { fill: #f0883e }
}
</style>
`

// A panel has the ratios of one table, by the labels of its rows.
type panel struct {
	Table
	byLabel map[string]ratio
}

// Chart draws a comparison's median ratios as bars that start at 1, and their ranges as lines, in one panel per table.
func Chart(r Result) (string, error) {
	if !r.HasRatios() || len(r.Systems) < 2 {
		return "", errors.New("the chart needs results of kuberow and a peer")
	}
	var panels []panel
	for _, table := range r.Tables {
		ratios, err := table.ratios()
		if err != nil {
			return "", err
		}
		panels = append(panels, panel{table, ratios})
	}
	var peers []string
	for _, system := range r.Systems[1:] {
		peers = append(peers, system.Name)
	}
	title := "kuberow compared with kube-apiserver on " + strings.Join(peers, " or ")
	return draw(title, panels), nil
}

func draw(title string, panels []panel) string {
	rows := panels[0].Rows // later panels have a subset of them
	panelWidth := max(minPanel, panelsWidth/len(panels))
	width := margin + labelWidth + panelWidth*len(panels)
	height := rowTop(len(rows)) + 2*margin

	var s svg
	fmt.Fprintf(&s, `<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" viewBox="0 0 %[1]d %[2]d" `+
		`role="img" aria-labelledby="title" aria-describedby="desc">`+"\n", width, height)
	fmt.Fprintf(&s, "<title id=\"title\">%s</title>\n<desc id=\"desc\">%s</desc>\n%s",
		html.EscapeString(title), html.EscapeString(describe(panels)), chartStyle)
	s.rect("background", 0, 0, width, height)
	s.text("title", margin, 32, title)
	s.text("subtitle", margin, 54, "Median and range of the ratio to the better peer, on a log scale. "+
		"To the right of 1×, kuberow is better.")
	for i, row := range rows {
		if i%2 == 0 {
			s.rect("stripe", margin/2, rowTop(i), width-margin, rowHeight)
		}
		s.text("label", margin, rowBaseline(i), row[0])
	}
	low, high := ratioRange(panels)
	for i, p := range panels {
		s.panel(p, rows, axis{margin + labelWidth + i*panelWidth, panelWidth - valueWidth, low, high})
	}
	return s.String() + "</svg>\n"
}

// describe returns the chart's content for screen readers.
func describe(panels []panel) string {
	var b strings.Builder
	b.WriteString("Ratios to the better peer. Above 1, kuberow is better.")
	for _, p := range panels {
		fmt.Fprintf(&b, "\nWith %s:", p.Title)
		for _, row := range p.Rows {
			fmt.Fprintf(&b, "\n%s: %s.", row[0], p.byLabel[row[0]].text)
		}
	}
	return b.String()
}

func rowTop(row int) int      { return rowsTop + row*rowHeight }
func rowBaseline(row int) int { return rowTop(row) + rowHeight*2/3 }

// An axis maps the ratios from 2^low to 2^high to x coordinates.
type axis struct{ left, width, low, high int }

func (a axis) x(ratio float64) int {
	return a.left + int(math.Round(float64(a.width)*(math.Log2(ratio)-float64(a.low))/float64(a.high-a.low)))
}

// ratioRange returns the exponents of two that enclose every ratio, so that all panels have the same scale.
func ratioRange(panels []panel) (low, high int) {
	high = 1
	for _, p := range panels {
		for _, ratio := range p.byLabel {
			low = min(low, int(math.Floor(math.Log2(ratio.worst))))
			high = max(high, int(math.Ceil(math.Log2(ratio.best))))
		}
	}
	return low, high
}

type svg struct{ strings.Builder }

func (s *svg) panel(p panel, rows []Row, a axis) {
	one := a.x(1)
	bottom := rowTop(len(rows))
	s.text("heading", one, rowsTop-12, p.Title)
	stride := 1 + tickSpacing*(a.high-a.low)/a.width
	for exponent := a.low / stride * stride; exponent <= a.high; exponent += stride {
		ratio := math.Ldexp(1, exponent)
		s.verticalLine("grid", a.x(ratio), rowsTop, bottom)
		s.text("tick", a.x(ratio), bottom+margin, fmt.Sprintf("%.4g×", ratio))
	}
	for i, row := range rows {
		ratio, found := p.byLabel[row[0]]
		if !found {
			continue
		}
		class := "better"
		if ratio.median < 1 {
			class = "worse"
		}
		left := min(one, a.x(ratio.median))
		right := max(one, a.x(ratio.median))
		s.rect(class, left, rowTop(i)+(rowHeight-barHeight)/2, right-left, barHeight)
		worst := a.x(ratio.worst)
		best := a.x(ratio.best)
		fmt.Fprintf(s, `<path class="range" d="M%d %dH%d"/>`+"\n", worst, rowTop(i)+rowHeight/2, best)
		s.text("value", max(right, best)+6, rowBaseline(i), strings.Fields(ratio.text)[0]+"×")
	}
	s.verticalLine("baseline", one, rowsTop, bottom)
}

func (s *svg) rect(class string, x, y, width, height int) {
	fmt.Fprintf(s, `<rect class="%s" x="%d" y="%d" width="%d" height="%d"/>`+"\n", class, x, y, width, height)
}

func (s *svg) verticalLine(class string, x, top, bottom int) {
	fmt.Fprintf(s, `<path class="%s" d="M%d %dV%d"/>`+"\n", class, x, top, bottom)
}

func (s *svg) text(class string, x, y int, text string) {
	fmt.Fprintf(s, `<text class="%s" x="%d" y="%d">%s</text>`+"\n", class, x, y, html.EscapeString(text))
}
