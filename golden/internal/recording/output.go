package recording

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
)

var (
	// logPrefix matches klog's time, process ID and source line.
	logPrefix = lazyregexp.New(`(?m)^[IWEF](\d{4} \d\d:\d\d:\d\d\.\d+ +\d+ [\w-]+\.go:\d+\])`)

	// progress matches what client-go logs when it is throttled or a stream closes, and what kubectl rollout status
	// prints for each intermediate state that it happens to see.
	progress = lazyregexp.New(`^[IWE]\d{4} [\d:. ]+ ((reflector|streamwatcher|websocket|v2)\.go|.*\] "?Waited )|` +
		`^[Ww]aiting for (deployment|daemon set|statefulset|partitioned roll out|\d+ pods) .*\.\.\.\s*$`)

	gap      = lazyregexp.New(`(\S) {2,}`)
	duration = lazyregexp.New(`\b(?:\d+(?:\.\d+)?(?:[nuµm]s|[smhdy]))+\b(?: \(\d:\d\d:\d\d\))?|` +
		`\b\d+(?:\.\d+)? (?:ms|seconds?|s)\b`)
	padding  = lazyregexp.New(`={4,}`)
	quantity = lazyregexp.New(`([\d.]+) ?(\D+)`)
)

// isCanceledRead recognizes what client-go logs if a wait, such as Helm's, ends during a response. Unlike progress,
// it is also dropped from the recorded side, because files of earlier releases can have it.
func isCanceledRead(l line) bool {
	return strings.HasPrefix(l.text, "E<log> ") && strings.Contains(l.text, "error when reading response body") &&
		strings.Contains(l.text, "context canceled")
}

// jobNotice matches what bash prints about a job that a signal has ended, and about the rest of its pipeline.
var jobNotice = lazyregexp.New(`^(?:\S+: line \d+: +(?:\d+|<varies[:\d]*>) (?:Hangup|Interrupt|Quit|Killed|Terminated)\b|` +
	` {5,}\d+ (?:(?:Hangup|Interrupt|Quit|Killed|Terminated)\b.* | {20,})\| )`)

// isJobNotice applies to both sides too. A notice has a process ID, and comes with whichever command is running.
func isJobNotice(l line) bool {
	return (strings.Contains(l.text, ": line ") || strings.HasPrefix(l.text, "     ")) && jobNotice().MatchString(l.text)
}

// output describes what the command printed. Warnings are left out, because they are compared with their requests.
func (m *masker) output() (lines []line) {
	for _, e := range m.command.exchanges {
		if e.isSecret() && e.succeeded() && e.Answered == nil && !e.isWatch() {
			return []line{{text: "(withheld, because a response with Secrets could not be decoded)"}}
		}
	}
	warnings := warningTexts(m.command.exchanges)
	besideWarning := map[int]bool{} // by the index of the line
	n := 0
	var kept strings.Builder
	kept.Grow(len(m.command.output))
	for text := range strings.Lines(m.command.output) {
		own := withoutWarning(text, warnings)
		if own == "" || progress().MatchString(text) {
			continue
		}
		if own != text {
			besideWarning[n] = true
		}
		kept.WriteString(own)
		n += strings.Count(own, "\n")
	}
	raw := splitOutput(kept.String())
	masked := splitOutput(m.maskOutput(kept.String()))
	lines = slices.Grow(lines, len(masked))
	for i, text := range masked {
		lines = append(lines, line{text: text})
		if len(raw) == len(masked) { // or else a secret had several lines
			lines[i].raw = raw[i]
			lines[i].besideWarning = besideWarning[i]
		}
	}
	return lines
}

func splitOutput(output string) (lines []string) {
	for text := range strings.Lines(strings.TrimRight(output, " \t\r\n")) {
		lines = append(lines, strings.ReplaceAll(strings.TrimRight(text, " \t\r\n"), "\t", "  "))
	}
	return lines
}

// withoutColumns keeps a line's indentation, but not the widths of its columns, which depend on masked values.
func withoutColumns(text string) string {
	if strings.HasPrefix(text, "====") { // a centered heading
		text = padding().ReplaceAllString(text, "====")
	}
	if !strings.Contains(strings.TrimLeft(text, " "), "  ") {
		return text
	}
	return gap().ReplaceAllString(text, "$1 ")
}

func (m *masker) maskOutput(output string) string {
	secrets := m.run.secrets.replacer(m.clock.To, true)
	durations := func(rest string) string {
		return replaceAt(rest, varying.FindInLines(duration(), rest, mayHaveDuration), m.elapsed, escape)
	}
	nodes := func(rest string) string { return replaceKnown(m.nodes, rest, durations) }
	others := func(rest string) string { return m.mask(rest, secrets, nodes) }
	if !strings.Contains(output, ".go:") {
		return others(output)
	}
	return replaceMatches(output, logPrefix(), func(string) string { return "<log>" }, others)
}

// mayHaveDuration looks for a digit before the first letter of a unit.
func mayHaveDuration(line string) bool {
	afterDigit := false
	for _, c := range line {
		if afterDigit && strings.ContainsRune("nuµmshdy", c) {
			return true
		}
		afterDigit = '0' <= c && c <= '9' || afterDigit && c == ' '
	}
	return false
}

// elapsed returns "" unless the command can have measured a duration: as a part of its own running time, or as the
// age of something that it read. Runs often agree on such a number, and a slower machine does not.
func (m *masker) elapsed(text string) string {
	d, unit := parseDuration(text)
	fits := func(from, to time.Duration) bool { return from-max(unit, time.Second) <= d && d <= to+time.Second }
	measured := fits(0, m.ended.Sub(m.command.began))
	for unix := range m.command.stamps {
		stamp := time.Unix(unix, 0)
		measured = measured || fits(m.command.began.Sub(stamp), m.ended.Sub(stamp))
	}
	if !measured && !m.command.ages[text] {
		return ""
	}
	return soft("elapsed", text)
}

var units = map[string]time.Duration{
	"ns": time.Nanosecond, "us": time.Microsecond, "µs": time.Microsecond, "ms": time.Millisecond,
	"s": time.Second, "second": time.Second, "seconds": time.Second,
	"m": time.Minute, "h": time.Hour, "d": 24 * time.Hour, "y": 365 * 24 * time.Hour,
}

// parseDuration takes a match of duration, and also returns its last unit.
func parseDuration(text string) (total, unit time.Duration) {
	text, _, _ = strings.Cut(text, " (") // as in "65.2s (0:01:05)"
	nanoseconds := 0.0
	for _, m := range quantity().FindAllStringSubmatch(text, -1) {
		n, _ := strconv.ParseFloat(m[1], 64) // infinite if out of range
		unit = units[m[2]]
		nanoseconds += n * float64(unit)
	}
	return time.Duration(min(nanoseconds, 1<<62)), unit
}
