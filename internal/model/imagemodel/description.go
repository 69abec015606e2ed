package imagemodel

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// A Description is what a user or a lab states about an image's programs, above all the server that its default command starts.
type Description struct {
	// Name is a pattern for the repository, optionally followed by a colon and a pattern for the tag.
	Name  string `json:"name"`
	Ports []int  `json:"ports"`
	// DeclaredPorts replaces Ports with those that the container declares, if it declares any.
	DeclaredPorts bool `json:"declaredPorts,omitempty"`
	// PortVariables maps the variables that choose further ports to their defaults.
	PortVariables map[string]int `json:"portVariables,omitempty"`
	// Paths maps a path, or a prefix followed by *, to its response on every port and for every method.
	Paths map[string]Response `json:"paths,omitempty"`
	// ExitCode is that of the image's programs in a Job or an init container. Without Ports, it applies to any container.
	ExitCode *int `json:"exitCode,omitempty"`
	// TaskExitCode is that of an init container, Job, hook or test for which the simulator has no result, whatever its
	// command. Alone, it says nothing about the image's servers.
	TaskExitCode *int `json:"taskExitCode,omitempty"`
}

func (d *Description) coversTasks() bool { return d.TaskExitCode != nil }

func (d *Description) coversServers() bool {
	return len(d.Ports) > 0 || d.Varies() || d.ExitCode != nil || !d.coversTasks()
}

// Varies reports whether the ports depend on the container.
func (d *Description) Varies() bool { return d.DeclaredPorts || len(d.PortVariables) > 0 }

// For returns the description of a container with some ports and variables, or nil if that leaves its ports unknown.
func (d *Description) For(declared []uint16, env map[string]string) *Description {
	own := *d
	own.DeclaredPorts = false
	own.PortVariables = nil
	own.Ports = slices.Clone(d.Ports)
	if d.DeclaredPorts && len(declared) > 0 {
		own.Ports = nil
		for _, port := range declared {
			own.Ports = append(own.Ports, int(port))
		}
	}
	for name, port := range d.PortVariables {
		if text := env[name]; text != "" {
			set, err := strconv.ParseUint(text, 10, 16)
			if err != nil || set == 0 {
				return nil
			}
			port = int(set)
		}
		own.Ports = append(own.Ports, port)
	}
	if len(own.Ports) == 0 {
		return nil
	}
	slices.Sort(own.Ports)
	own.Ports = slices.Compact(own.Ports)
	return &own
}

// matches ignores the registry, as the catalog does.
func (d *Description) matches(reference string) bool {
	repository, tag := Split(reference)
	wantRepository, wantTag := Split(d.Name)
	return matches(wantRepository, repository) && (wantTag == "" || matches(wantTag, cmp.Or(tag, "latest")))
}

// hides reports whether a later description could never apply, to servers or to tasks.
func (d *Description) hides(later *Description) bool {
	competes := d.coversServers() && later.coversServers() || d.coversTasks() && later.coversTasks()
	return competes && d.matches(later.Name) && hidesAllTags(d.Name, later.Name)
}

// Response is a fixed HTTP response.
type Response struct {
	Status  int               `json:"status,omitempty"` // 0 means 200
	Headers map[string]string `json:"headers,omitempty"`
	Body    string            `json:"body,omitempty"`
}

// Descriptions are in order of precedence.
type Descriptions []Description

// Find returns the first description of an image's servers, or nil. If the simulator has a model of the image, only
// a description that states part of its name replaces that.
func (all Descriptions) Find(reference string, hasModel bool) *Description {
	for i := range all {
		d := &all[i]
		pattern, _ := Split(d.Name)
		statesName := strings.Trim(pattern, "*/._-") != ""
		if d.coversServers() && (statesName || !hasModel) && d.matches(reference) {
			return d
		}
	}
	return nil
}

// TaskExitCode returns the first one that is stated for an image.
func (all Descriptions) TaskExitCode(reference string) (code int, stated bool) {
	for i := range all {
		if d := &all[i]; d.coversTasks() && d.matches(reference) {
			return *d.TaskExitCode, true
		}
	}
	return 0, false
}

// Listens completes a sentence about the image, as in "listens on port 80".
func (d *Description) Listens() string {
	if d.DeclaredPorts {
		return "listens on the ports that its container declares"
	}
	if d.Varies() {
		return "takes its ports from " + strings.Join(slices.Sorted(maps.Keys(d.PortVariables)), " and ")
	}
	if len(d.Ports) == 0 {
		return "listens on no port"
	}
	var ports []string
	for _, port := range d.Ports {
		ports = append(ports, fmt.Sprint("port ", port))
	}
	return "listens on " + strings.Join(ports, " and ")
}

// matches compares text with a pattern in which * stands for any characters, including slashes.
func matches(pattern, text string) bool {
	hideSlashes := strings.NewReplacer("/", " ").Replace
	matched, _ := path.Match(hideSlashes(pattern), hideSlashes(text)) // Validate rejects a malformed pattern
	return matched
}

// Response returns the response for the path itself, or else for its longest prefix.
func (d *Description) Response(urlPath string) (Response, bool) {
	if response, found := d.Paths[urlPath]; found {
		return response, true
	}
	longest := ""
	for pattern := range d.Paths {
		prefix, isPrefix := strings.CutSuffix(pattern, "*")
		if isPrefix && strings.HasPrefix(urlPath, prefix) && len(pattern) > len(longest) {
			longest = pattern
		}
	}
	return d.Paths[longest], longest != ""
}

var (
	validName   = regexp.MustCompile(`^([A-Za-z0-9.-]+(:\d+)?/)?[a-z0-9*][a-z0-9*._/-]*(:[\w*][\w*.-]*)?$`)
	validPath   = regexp.MustCompile(`^/[^*?#]*\*?$`)
	validHeader = regexp.MustCompile(`^[A-Za-z0-9_-]+$`)
)

// Validate returns the first mistake in the descriptions.
func (all Descriptions) Validate() error {
	for i, d := range all {
		if !validName.MatchString(d.Name) {
			return fmt.Errorf("entry %d: invalid name %q; use one such as team/shop:2 or \"*/shop\"", i+1, d.Name)
		}
		if earlier := all[:i].firstHiding(&d); earlier >= 0 {
			return fmt.Errorf("%s must come before %s, which matches it too", d.Name, all[earlier].Name)
		}
		if err := d.validate(); err != nil {
			return fmt.Errorf("%s: %w", d.Name, err)
		}
	}
	return nil
}

// firstHiding returns an index, or -1.
func (all Descriptions) firstHiding(later *Description) int {
	return slices.IndexFunc(all, func(d Description) bool { return d.hides(later) })
}

// hidesAllTags is false if only the later name is without a tag, which Find would take for latest.
func hidesAllTags(earlier, later string) bool {
	_, earlierTag := Split(earlier)
	_, laterTag := Split(later)
	return earlierTag == "" || laterTag != ""
}

func (d *Description) validate() error {
	if len(d.Ports) == 0 && !d.Varies() && len(d.Paths) > 0 {
		return errors.New("paths require at least one entry in ports, declaredPorts or portVariables")
	}
	if d.ExitCode != nil && (*d.ExitCode < 0 || *d.ExitCode > 255) {
		return fmt.Errorf("the exitCode %d is not between 0 and 255", *d.ExitCode)
	}
	if d.TaskExitCode != nil && (*d.TaskExitCode < 0 || *d.TaskExitCode > 255) {
		return fmt.Errorf("the taskExitCode %d is not between 0 and 255", *d.TaskExitCode)
	}
	for _, name := range slices.Sorted(maps.Keys(d.PortVariables)) {
		if port := d.PortVariables[name]; port < 1 || port > 65535 {
			return fmt.Errorf("the default of %s must be a port between 1 and 65535", name)
		}
	}
	for i, port := range d.Ports {
		if port < 1 || port > 65535 {
			return fmt.Errorf("the port %d is not between 1 and 65535", port)
		}
		if slices.Contains(d.Ports[:i], port) {
			return fmt.Errorf("the port %d is listed twice", port)
		}
	}
	for _, pattern := range slices.Sorted(maps.Keys(d.Paths)) {
		if !validPath.MatchString(pattern) {
			return fmt.Errorf("invalid path %q: it must start with /, have no query, and have * only last", pattern)
		}
		if err := d.Paths[pattern].validate(); err != nil {
			return fmt.Errorf("%s: %w", pattern, err)
		}
	}
	return nil
}

func (r Response) validate() error {
	if r.Status != 0 && (r.Status < http.StatusOK || r.Status > 599) {
		return fmt.Errorf("the status %d is not between 200 and 599", r.Status)
	}
	for _, name := range slices.Sorted(maps.Keys(r.Headers)) {
		if !validHeader.MatchString(name) || strings.ContainsFunc(r.Headers[name], unicode.IsControl) {
			return fmt.Errorf("the header %q has an invalid name or value", name)
		}
		switch strings.ToLower(name) {
		case "connection", "content-length", "date", "transfer-encoding":
			return fmt.Errorf("the server sets the header %s itself", name)
		}
	}
	return nil
}
