package cli

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"kuberow/internal/base/screen"
	"kuberow/server/settings"
	"kuberow/walkthrough/classroom/hub"
)

// A class remembers its flags as a cluster does; see docs/modes.md.

// A classLifetime says for how long a flag of kuberow class serve applies.
type classLifetime int

const (
	oneStart  classLifetime = iota
	listening               // applies to one start too, but the next start mentions it
	ofMachine               // is remembered, except by a backup that is opened on another machine
	ofClass                 // is remembered
)

// A classFlag is a row of classFlags.
type classFlag struct {
	name     string
	lifetime classLifetime
	partOf   string // a flag that replaces this one too when it is passed
	without  string // is set if the value is a path, and says what happens while the file cannot be read
}

// classFlags has every flag of kuberow class serve, each after the flag that it is part of.
var classFlags = []classFlag{
	{name: "user-header", lifetime: ofClass},
	{name: "trusted-proxy", lifetime: ofClass, partOf: "user-header"},
	{name: "max-students", lifetime: ofClass},
	{name: "memory", lifetime: ofClass},
	{name: "disk", lifetime: ofClass},
	{name: "cpus", lifetime: ofClass},
	{name: "processes", lifetime: ofClass},
	{name: "idle-timeout", lifetime: ofClass},

	{name: "url", lifetime: ofMachine},
	{name: "tls-cert-file", lifetime: ofMachine, without: "the hub has no certificate"},
	{name: "tls-private-key-file", lifetime: ofMachine, partOf: "tls-cert-file", without: "the hub has no certificate"},
	{name: "engine", lifetime: ofMachine},
	{name: "image", lifetime: ofMachine},
	{name: "runtime", lifetime: ofMachine},
	{name: "linux-binary", lifetime: ofMachine, without: "the containers get this program"},

	{name: "bind-address", lifetime: listening},
	{name: "port", lifetime: listening},
	{name: "insecure-http", lifetime: listening},

	// What the first five assign is stored with the assignments.
	{name: "schedule"}, {name: "start"}, {name: "time-zone"}, {name: "exam"}, {name: "time-limit"},
	{name: "file"}, {name: "new-teacher-key"}, {name: "clock-file"},
}

// classMemory combines the flags of this start with those of the last.
type classMemory struct {
	hub.Flags // for the next start, once recall has returned
	given     *pflag.FlagSet
	dir       string // that holds the class's file
	log       io.Writer
	recalled  []string // the names of the flags that apply without being given
}

// recallClassFlags sets the remembered flags that are not given.
func recallClassFlags(given *pflag.FlagSet, file string, log io.Writer) (*classMemory, error) {
	stored, err := hub.ReadFlags(file)
	if err != nil {
		return nil, err
	}
	dir, err := filepath.Abs(filepath.Dir(file))
	if err != nil {
		return nil, err
	}
	m := &classMemory{Flags: stored, given: given, dir: dir, log: log}
	return m, m.recall()
}

func (m *classMemory) recall() error {
	if host, _ := os.Hostname(); m.BackupOf != "" && m.BackupOf != host {
		m.forget(ofMachine, "this backup is from the machine "+screen.Plain(m.BackupOf)+", so it forgets %s")
	}
	m.BackupOf = ""
	if m.Unknown && !m.given.Changed("user-header") {
		return Usage("an earlier release did not store whether this class uses single sign-on; start it once with " +
			"your usual flags, including --user-header, or with --user-header='' if it has no single sign-on")
	}
	m.forget(listening, "the last start had %s; to listen there again, pass that each time")
	for _, flag := range classFlags {
		if m.given.Changed(flag.name) || m.given.Changed(flag.partOf) {
			delete(m.Record.Flags, flag.name)
		}
	}
	missing := m.findFiles()
	for _, flag := range classFlags {
		values := m.Record.Flags[flag.name]
		switch {
		case flag.lifetime == oneStart:
		case m.given.Changed(flag.name):
			m.note(flag)
		case values != nil && !missing[flag.name] && !missing[flag.partOf]:
			for _, value := range values {
				if err := m.given.Lookup(flag.name).Value.Set(value); err != nil {
					return fmt.Errorf("the remembered flag --%s is invalid: %w; pass it with another value", flag.name, err)
				}
			}
			m.recalled = append(m.recalled, flag.name)
		}
	}
	m.DropUnusedPaths()
	if m.recalled != nil {
		fmt.Fprintln(m.log, "kuberow: using the remembered flags", m.arguments(m.recalled))
	}
	return nil
}

// forget removes the flags of a lifetime from the record, and reports those that this start does not replace.
func (m *classMemory) forget(lifetime classLifetime, report string) {
	var names []string
	for _, flag := range classFlags {
		if flag.lifetime == lifetime && m.Record.Flags[flag.name] != nil && !m.given.Changed(flag.name) {
			names = append(names, flag.name)
		}
	}
	if names != nil {
		fmt.Fprintln(m.log, "kuberow:", strings.Replace(report, "%s", m.arguments(names), 1))
	}
	for _, name := range names {
		delete(m.Record.Flags, name)
	}
}

// findFiles updates the paths of files that have moved with the class. It returns the flags that cannot apply, which
// stay in the record for when their files are back.
func (m *classMemory) findFiles() (missing map[string]bool) {
	missing = map[string]bool{}
	for _, flag := range classFlags {
		if flag.without == "" || missing[flag.partOf] {
			continue
		}
		for i, path := range m.Record.Flags[flag.name] {
			current, err := m.FindPath(path, m.dir, settings.ThisHost{}.CheckFile)
			if err == nil {
				m.Record.Flags[flag.name][i] = m.NotePath(current, m.dir)
				continue
			}
			missing[flag.name] = true
			if flag.partOf != "" {
				missing[flag.partOf] = true
			}
			fmt.Fprintf(m.log, "kuberow: warning: cannot read the remembered --%s, so %s: %s: %v\n",
				flag.name, flag.without, path, err)
		}
	}
	return missing
}

// note records a flag of this start. An empty value stands for the default, which is not recorded.
func (m *classMemory) note(flag classFlag) {
	given := m.given.Lookup(flag.name)
	values := []string{given.Value.String()}
	list, isList := given.Value.(pflag.SliceValue)
	if isList {
		values = slices.Clone(list.GetSlice())
	}
	switch {
	case isList && slices.Equal(values, []string{""}):
		_ = list.Replace(nil) // a list of strings accepts any
	case !isList && (values[0] == "" || values[0] == given.DefValue):
		_ = given.Value.Set(given.DefValue) // which is valid
	default:
		for i, value := range values {
			if path, err := filepath.Abs(value); err == nil && flag.without != "" {
				values[i] = m.NotePath(path, m.dir)
			}
		}
		m.Record.Flags[flag.name] = values
	}
}

func (m *classMemory) arguments(names []string) string {
	var words []string
	for _, name := range names {
		for _, value := range m.Record.Flags[name] {
			words = append(words, screen.QuotePath(screen.Plain("--"+name+"="+value)))
		}
	}
	return strings.Join(words, " ")
}

// blame adds to an error those of the named flags that the user did not pass, and so may not suspect.
func (m *classMemory) blame(err error, names ...string) error {
	names = slices.DeleteFunc(names, func(name string) bool { return !slices.Contains(m.recalled, name) })
	if len(names) == 0 {
		return err
	}
	return fmt.Errorf("%w (the class remembers %s; pass another value, or '' to forget it)",
		err, m.arguments(names))
}
