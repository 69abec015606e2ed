// Package junit writes the results of `kuberow test` and `kuberow replay` as JUnit XML.
package junit

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"kuberow/internal/base/atomicfile"
	"kuberow/internal/base/textfile"
)

// header is followed by the name of the command.
const header = `<testsuites name="kuberow `

// A Case is one result. It has passed if it has no Message.
type Case struct {
	Name    string   `xml:"name,attr"`
	Class   string   `xml:"classname,attr"`
	File    string   `xml:"file,attr,omitempty"`
	Time    Seconds  `xml:"time,attr"`
	Failure *Message `xml:"failure"`
	Error   *Message `xml:"error"`
	Skipped *Message `xml:"skipped"`
	Notes   string   `xml:"system-out,omitempty"`
}

// A Message says why a case did not pass.
type Message struct {
	Summary string `xml:"message,attr"`
	Details string `xml:",chardata"`
}

// Seconds is a duration that is written in seconds.
type Seconds time.Duration

// MarshalText implements encoding.TextMarshaler.
func (s Seconds) MarshalText() ([]byte, error) {
	return fmt.Appendf(nil, "%.3f", time.Duration(s).Seconds()), nil
}

// Check returns an error if [Write] would replace a file that the command did not write.
func Check(path, command string) error {
	text, err := textfile.Read(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err == nil && len(text) > 0 && !bytes.Contains(text, []byte(header+command)):
		return fmt.Errorf("%s was not written by kuberow %s; move it or choose another name", path, command)
	}
	return err
}

// Write saves the cases of a command, such as "replay", as one suite.
func Write(path, command, name string, took time.Duration, cases []Case) error {
	suite := struct {
		XMLName  xml.Name `xml:"testsuite"`
		Name     string   `xml:"name,attr"`
		Tests    int      `xml:"tests,attr"`
		Failures int      `xml:"failures,attr"`
		Errors   int      `xml:"errors,attr"`
		Skipped  int      `xml:"skipped,attr"`
		Time     Seconds  `xml:"time,attr"`
		Cases    []Case   `xml:"testcase"`
	}{Name: name, Tests: len(cases), Time: Seconds(took), Cases: cases}
	for _, c := range cases {
		switch {
		case c.Failure != nil:
			suite.Failures++
		case c.Error != nil:
			suite.Errors++
		case c.Skipped != nil:
			suite.Skipped++
		}
	}
	text, err := xml.MarshalIndent(suite, "  ", "  ")
	if err != nil {
		return err
	}
	text = fmt.Appendf(nil, "%s%s%s\">\n%s\n</testsuites>\n", xml.Header, header, command, text)
	options := atomicfile.Options{Perm: 0o644, IgnoreUmask: true, DirPerm: 0o755, FollowLinks: true}
	return atomicfile.Write(path, text, options)
}
