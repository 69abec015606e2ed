// Package images describes the container images that simulated pods know: their default commands, files and programs.
//
// A program in an image is implemented, or present but not simulated, or absent as it is from the real image.
// The table is in catalog.go, and the operating systems that its entries build on are in base.go.
package images

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"kuberow/internal/model/imagemodel"
	"kuberow/simulator/internal/coreutils"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/nettools"
	"kuberow/simulator/internal/redis"
	"kuberow/simulator/internal/servers"
	"kuberow/simulator/internal/shell"
	"kuberow/simulator/internal/vfs"
)

// Image is an image's configuration and content. Its slices, maps and files are shared, and must not be modified.
type Image struct {
	// Known is false if the image is not in the table. It then has no command, but a shell and tools for exec.
	Known           bool
	HasServer       bool // it is modelled, so no placeholder may replace it
	Entrypoint, Cmd []string
	Env             []string // NAME=value, including PATH
	Dir             string
	UID, GID        int
	StopSignal      kernel.Signal
	Memory          int64 // modelled bytes of an idle container
	Files           *vfs.Volume
	Programs        map[string]kernel.Program
	// Description, if set, is what a lab states about the image's server.
	Description *imagemodel.Description
}

// definition is an entry of the table.
type definition struct {
	Image
	// names are repositories without their registry, separated by spaces.
	names string
	// tags, if set, limits the entry to the tags that it matches.
	tags     *regexp.Regexp
	base     *base
	programs programs
	tools    string // more programs in /usr/bin, implemented or not
	files    []vfs.Entry
	user     string // a line of /etc/passwd
	// versionVariable is set to the version in the tag, or to latest.
	versionVariable, latest string

	once sync.Once
}

// programs maps the paths of executable files to their implementations.
type programs = map[string]kernel.Program

// Lookup returns the image for a reference. The registry is ignored, so that mirrors work.
// It is safe for concurrent use.
func Lookup(reference string) Image {
	repository, tag := imagemodel.Split(reference)
	if repository == "busybox" && frozenBusyBox.MatchString(reference) {
		tag = "1.27"
	}
	d := find(repository, tag)
	d.once.Do(d.build)
	image := d.Image
	if d.versionVariable != "" {
		image.Env = append(slices.Clip(image.Env), d.versionVariable+"="+version(tag, d.latest))
	}
	return image
}

// Described is Lookup for an image whose server a lab may describe. The rest of the image stays the same.
func Described(reference string, descriptions imagemodel.Descriptions) Image {
	image := Lookup(reference)
	image.Description = descriptions.Find(reference, image.Known)
	return image
}

// Custom returns an image that is not in the table, with BusyBox or with no shell at all.
func Custom(command string, files map[string]kernel.Program, withShell bool, memory int64) Image {
	d := system(command, nil, command).withMemory(memory)
	d.programs = files
	if withShell {
		d.base = busybox
	}
	d.build()
	return d.Image
}

func find(repository, tag string) *definition {
	for _, d := range catalog {
		for name := range strings.FieldsSeq(d.names) {
			if name == repository && (d.tags == nil || d.tags.MatchString(tag)) {
				return d
			}
		}
	}
	if strings.HasPrefix(repository, "distroless/") && !strings.HasPrefix(tag, "debug") {
		return distroless
	}
	return unknown
}

// version completes the version that a tag starts with to three numbers.
func version(tag, latest string) string {
	number, _, _ := strings.Cut(tag, "-")
	if number == "" || strings.Trim(number, "0123456789.") != "" || strings.HasPrefix(latest, number+".") {
		return latest
	}
	return number + strings.Repeat(".0", max(0, 2-strings.Count(number, ".")))
}

// build completes d.Image when it is first used.
func (d *definition) build() {
	d.Known = d.names != ""
	d.Dir = cmp.Or(d.Dir, "/")
	d.StopSignal = cmp.Or(d.StopSignal, kernel.SIGTERM)
	d.Env = slices.Clip(append([]string{"PATH=" + kernel.DefaultPath}, d.Env...))

	d.Programs = coreutils.Programs()
	maps.Copy(d.Programs, shell.Programs())
	maps.Copy(d.Programs, nettools.Programs())
	maps.Copy(d.Programs, programs{
		"apk": apk, "apt": apt, "apt-get": apt, bindLookup: nettools.BINDLookup, "httpd": servers.BusyBoxHTTPD,
		"redis-cli": redis.Client, "redis-server": redis.Server,
	})

	entries := slices.Concat(directories(0o755, "/ /etc "+d.Dir), kernel.SystemFiles(),
		d.base.entries(d.user), binaries("/usr/bin", strings.Fields(d.tools)), d.files)
	for file, program := range d.programs {
		entries = append(entries, kernel.Binary(file))
		d.Programs[path.Base(file)] = program
	}
	for i := range entries {
		entries[i].ModTime = vfs.BuildTime
	}
	d.Files = vfs.NewImage(entries...)
}

func directories(mode fs.FileMode, names string) (entries []vfs.Entry) {
	for name := range strings.FieldsSeq(names) {
		entries = append(entries, vfs.Entry{Path: name, Mode: fs.ModeDir | mode})
	}
	return entries
}

func binaries(dir string, names []string) (entries []vfs.Entry) {
	for _, name := range names {
		entries = append(entries, kernel.Binary(dir+"/"+name))
	}
	return entries
}

func textFile(name, content string) vfs.Entry {
	return vfs.Entry{Path: name, Mode: 0o644, Data: []byte(content)}
}

func link(name, target string) vfs.Entry {
	return vfs.Entry{Path: name, Mode: fs.ModeSymlink | 0o777, Data: []byte(target)}
}
