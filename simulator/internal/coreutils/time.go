package coreutils

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"kuberow/simulator/internal/kernel"
)

var durationUnits = map[string]float64{"": 1, "s": 1, "m": 60, "h": 3600, "d": 86400}

// duration adds up intervals such as 0.5, 2m and infinity.
func (c *command) duration(intervals ...string) time.Duration {
	seconds := 0.0
	for _, text := range intervals {
		number := strings.TrimRight(text, "smhd")
		value, err := strconv.ParseFloat(number, 64)
		unit := durationUnits[text[len(number):]]
		if valid := err == nil && unit > 0 && value >= 0; !valid {
			c.fatal("invalid number '%s'", text)
		}
		seconds += value * unit
	}
	if seconds > kernel.Forever.Seconds()/2 {
		return kernel.Forever
	}
	return time.Duration(seconds*1e6+0.5) * time.Microsecond
}

func sleep(c *command)  { c.Linger(c.duration(c.args...)) }
func usleep(c *command) { c.Linger(c.duration(strconv.Itoa(c.number(c.args[0])) + "e-6")) }

// pause is the program of Kubernetes' pause image.
func pause(c *command) {
	p := c.Process
	p.Handle(kernel.SIGINT, func() { p.Exit(0) })
	p.Handle(kernel.SIGTERM, func() { p.Exit(0) })
	p.Linger(kernel.Forever)
}

func watch(c *command) {
	interval := c.duration(c.String("n", "2"))
	text := strings.Join(c.args, " ")
	for ; ; c.Sleep(interval) {
		c.print("\x1b[H\x1b[J")
		if !c.Has("t") {
			title := fmt.Sprintf("Every %.1fs: %s", interval.Seconds(), text)
			c.printf("%-59s %s\n\n", title, c.Now().UTC().Format(time.DateTime))
		}
		c.spawn([]string{"sh", "-c", text})
	}
}

var isoFormats = map[string]string{
	"": "%F", "date": "%F", "hours": "%FT%H+00:00", "minutes": "%FT%R+00:00",
	"seconds": "%FT%T+00:00", "s": "%FT%T+00:00",
}

func date(c *command) {
	if zone := c.Getenv("TZ"); !c.Has("u") && zone != "" && zone != "UTC" && zone != "Etc/UTC" {
		c.unsupported("in the time zone " + zone)
	}
	when := c.Now()
	format := "%a %b %e %T %Z %Y"
	if c.Has("d") {
		when = c.parseDate(c.String("d", ""))
	} else if c.Has("r") {
		info, err := c.stat(c.String("r", ""))
		c.must(err, "can't stat '%s'", c.String("r", ""))
		when = info.ModTime()
	}
	switch {
	case len(c.args) > 0 && strings.HasPrefix(c.args[0], "+"):
		format = c.shift()[1:]
	case c.Has("R"):
		format = "%a, %d %b %Y %T %z"
	case c.Has("I"):
		if format = isoFormats[c.String("I", "")]; format == "" {
			c.unsupported("-I" + c.String("I", ""))
		}
	}
	c.atMost(0)
	c.println(c.strftime(format, when.UTC()))
}

func (c *command) parseDate(text string) time.Time {
	if digits, ok := strings.CutPrefix(text, "@"); ok {
		if seconds, err := strconv.ParseInt(digits, 10, 38); err == nil {
			return time.Unix(seconds, 0).UTC()
		}
	}
	for _, layout := range []string{time.DateTime, "2006-01-02 15:04", time.DateOnly} {
		if when, err := time.Parse(layout, text); err == nil {
			return when
		}
	}
	c.unsupported("-d '" + text + "'")
	return time.Time{}
}

var dateLayouts = map[byte]string{
	'a': "Mon", 'A': "Monday", 'b': "Jan", 'h': "Jan", 'B': "January", 'c': time.ANSIC, 'd': "02", 'D': "01/02/06",
	'e': "_2", 'F': time.DateOnly, 'H': "15", 'I': "03", 'j': "002", 'm': "01", 'M': "04", 'p': "PM", 'P': "pm",
	'r': "03:04:05 PM", 'R': "15:04", 'S': "05", 'T': time.TimeOnly, 'x': "01/02/06", 'X': time.TimeOnly, 'y': "06",
	'Y': "2006", 'z': "-0700", 'Z': "MST", 'n': "\n", 't': "\t", '%': "%",
}

func (c *command) strftime(format string, t time.Time) string {
	out := make([]byte, 0, 64)
	for i := 0; i < len(format); i++ {
		if format[i] != '%' || i == len(format)-1 {
			out = append(out, format[i])
			continue
		}
		i++
		switch letter := format[i]; {
		case dateLayouts[letter] != "":
			out = t.AppendFormat(out, dateLayouts[letter])
		case letter == 's':
			out = strconv.AppendInt(out, t.Unix(), 10)
		case letter == 'N':
			out = fmt.Appendf(out, "%09d", t.Nanosecond())
		case letter == 'w' || letter == 'u':
			out = fmt.Append(out, cmp.Or(int(t.Weekday()), choose(letter == 'u', 7, 0)))
		default:
			c.unsupported("+%" + string(letter))
		}
	}
	return string(out)
}
