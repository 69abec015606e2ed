package settings

import (
	"cmp"
	"fmt"
	"net"
	"reflect"
	"slices"
	"strings"

	"kuberow/server/feature"
)

// Memory is what a start takes from the remembered flags, and what it adds to them.
type Memory struct {
	Recalled []Recalled       // the flags that were not given and apply all the same
	Missing  map[string]error // by flag: why its remembered file cannot be read

	record  Record
	changed bool
}

// Recalled is a remembered flag with its value.
type Recalled struct {
	Name   string
	Values []string
}

// Recalls reports whether the value of a flag comes from an earlier start.
func (m *Memory) Recalls(name string) bool {
	return slices.ContainsFunc(m.Recalled, func(r Recalled) bool { return r.Name == name })
}

const invalidRemembered = "a remembered flag is invalid: %v; pass it with another value"

// recall fills in the remembered flags that this start does not set, and prepares the record for the next start.
func (s *Settings) recall(host Host) error {
	before, row, err := s.storedRecord()
	if err != nil {
		return fmt.Errorf("read the remembered flags in %s: %w; correct or delete the row %q of the table setting",
			s.Database(), err, row)
	}
	record := Record{Flags: cloneOrMake(before.Flags), FromDataDir: cloneOrMake(before.FromDataDir)}
	set := s.setFlags()
	s.forgetReplaced(record, set)
	s.Memory.Missing = map[string]error{}
	found := s.findFiles(record, host)
	for _, flag := range flagTable {
		values, known := record.Flags[flag.Name]
		switch {
		case flag.field == nil || !s.remembers(flag):
		case set[flag.Name]:
			s.note(record, flag, host)
		case known && s.applies(flag):
			if paths, isFile := found[flag.Name]; isFile {
				values = paths
			}
			if err := parseField(flag.field(&s.Flags), values); err != nil {
				return WrongFlag(invalidRemembered, fmt.Errorf("--%s: %w", flag.Name, err))
			}
			s.Memory.Recalled = append(s.Memory.Recalled, Recalled{Name: flag.Name, Values: values})
		}
	}
	if err := s.validateValues(); err != nil {
		return WrongFlag(invalidRemembered, err)
	}
	record.DropUnusedPaths()
	s.Memory.record = record
	s.Memory.changed = s.Mode != Historical && !reflect.DeepEqual(before, record)
	return nil
}

// remembers reports whether a flag is recorded and recalled in this start. A program fills in a complete
// configuration, where a default is a choice. It still gets the keys, and the flags that it has no fields for.
func (s *Settings) remembers(flag Flag) bool {
	if flag.Name == bindFlag { // behind NAT, the server cannot listen on its advertised address
		onLoopback := s.given(bindFlag) && net.ParseIP(s.BindAddress).IsLoopback() ||
			net.ParseIP(s.AdvertiseAddress).IsLoopback()
		return s.CommandLine && s.Runtime == None && !onLoopback
	}
	if flag.Name == "retain-revisions" && s.Mode == Imported { // or serving a long recording would cut it short
		return true
	}
	return s.CommandLine ||
		slices.Contains([]feature.Name{feature.Encryption, feature.RealNodes, feature.SeparateNodes}, flag.Feature)
}

// setFlags returns the recorded flags to which this start gives a value.
func (s *Settings) setFlags() map[string]bool {
	set := map[string]bool{}
	for _, flag := range flagTable {
		if flag.field != nil && s.remembers(flag) {
			set[flag.Name] = s.given(flag.Name) || !s.isDefault(flag)
		}
	}
	return set
}

func (s *Settings) isDefault(flag Flag) bool {
	usual := Defaults()
	return slices.Equal(formatField(flag.field(&s.Flags)), formatField(flag.field(&usual)))
}

// forgetReplaced removes from a record what this start replaces, so that old and new values never contradict.
func (s *Settings) forgetReplaced(record Record, set map[string]bool) {
	setsRanges := slices.ContainsFunc(podRangeFlags, func(name string) bool { return set[name] })
	for _, flag := range flagTable {
		// A Docker network and the record of real nodes have the pod range, and a copy needs another network.
		dropsRange := slices.Contains(podRangeFlags, flag.Name) && (setsRanges || s.Runtime != Simulated)
		newAddress := flag.Name == bindFlag && s.remembers(flag) && s.AdvertiseAddress != ""
		if set[flag.Name] || set[flag.partOf] || dropsRange || newAddress {
			delete(record.Flags, flag.Name)
		}
	}
	// Disabling a plugin takes precedence, so enabling it has to undo that.
	disabled := slices.DeleteFunc(slices.Clone(record.Flags[disablePluginsFlag]), func(plugin string) bool {
		return set[enablePluginsFlag] && slices.Contains(s.EnableAdmissionPlugins, plugin)
	})
	delete(record.Flags, disablePluginsFlag)
	if len(disabled) > 0 {
		record.Flags[disablePluginsFlag] = disabled
	}
}

// note records a flag of this start, unless it has its default value. --separate-nodes=false differs from no flag.
func (s *Settings) note(record Record, flag Flag, host Host) {
	isUsual := s.isDefault(flag) && flag.Name != separateNodesFlag
	if isUsual || flag.Name == bindFlag && !net.ParseIP(s.BindAddress).IsUnspecified() {
		return
	}
	values := formatField(flag.field(&s.Flags))
	if flag.without != "" {
		for i, path := range values {
			values[i] = s.notePath(record, path, host)
		}
	}
	record.Flags[flag.Name] = values
}

// findFiles returns the current paths of the remembered files, and updates the record. A file that cannot be read
// stays in the record, so that it applies again when it is back.
func (s *Settings) findFiles(record Record, host Host) map[string][]string {
	found := map[string][]string{}
	for _, flag := range flagTable {
		if flag.without == "" || !s.remembers(flag) || !s.fitsCluster(flag) {
			continue
		}
		var recorded []string
		for _, path := range record.Flags[flag.Name] {
			current, err := record.FindPath(path, host.Abs(s.DataDir), host.CheckFile)
			switch {
			case err != nil:
				s.noteMissing(flag, fmt.Errorf("--%s=%s: %w", flag.Name, path, err))
			case current == path && host.CheckFile(record.beside(path, host.Abs(s.DataDir))) == nil:
				// A copy of the file was made with the directory. It is needed if the original is removed.
			default:
				path = s.notePath(record, current, host)
			}
			found[flag.Name] = append(found[flag.Name], current)
			recorded = append(recorded, path)
		}
		if recorded != nil {
			record.Flags[flag.Name] = recorded
		}
	}
	return found
}

func (s *Settings) noteMissing(flag Flag, err error) {
	s.Memory.Missing[flag.Name] = err
	if flag.Name != EncryptionFlag && flag.Name != admissionFileFlag { // these have reports of their own
		s.warn(fmt.Sprintf("cannot read a remembered file, so %s; put it back and restart, or pass --%s again "+
			"('' forgets it)", flag.without, cmp.Or(flag.partOf, flag.Name)), "error", err)
	}
}

// fitsCluster reports whether a remembered flag has a meaning here. A fork of real nodes simulates them, and a view
// of the time before encryption began needs no keys, which might reject its plain Secrets.
func (s *Settings) fitsCluster(flag Flag) bool {
	switch flag.Feature {
	case feature.RealNodes:
		return s.Runtime == None
	case feature.SeparateNodes:
		return s.Runtime == Docker || s.Runtime == Auto
	case feature.Encryption:
		return s.Mode != Historical || s.Stored.EncryptedSecrets
	}
	return true
}

// applies reports whether a remembered flag takes effect. Flags that belong together need all their files.
func (s *Settings) applies(flag Flag) bool {
	if !s.fitsCluster(flag) {
		return false
	}
	if flag.Feature == feature.Encryption {
		return true
	}
	group := cmp.Or(flag.partOf, flag.Name)
	return !slices.ContainsFunc(flagTable, func(other Flag) bool {
		return s.Memory.Missing[other.Name] != nil && cmp.Or(other.partOf, other.Name) == group
	})
}

// Args returns the flag as the arguments of a command line.
func (r Recalled) Args() (args []string) {
	if r.Name == "node-capacity" || r.Name == "service-account-key-file" { // repeated, not separated by commas
		for _, value := range r.Values {
			args = append(args, "--"+r.Name+"="+value)
		}
		return args
	}
	return []string{"--" + r.Name + "=" + strings.Join(r.Values, ",")}
}
