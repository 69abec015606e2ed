package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"kuberow/internal/base/archive"
	"kuberow/internal/base/yamllimit"
	"kuberow/walkthrough/inspect/importer/dump"
)

// A small archive can expand to a great deal. Files that are not packed have none of these limits.
var archiveLimits = archive.Limits{Bytes: 8 << 30, Entries: 500_000}

const (
	maxArchiveDepth  = 6
	maxPackedObjects = 1_000_000
)

// maxObjectText is how much of any file is held in memory to find the end of an object.
const maxObjectText = 32 << 20

// dumpStart recognizes saved output of kubectl.
var dumpStart = regexp.MustCompile(`^(\x{feff}?\s*(\{\s*"(kind|apiVersion)"|apiVersion: )|==== START logs for )`)

// fileReader collects the objects and logs of files. What is wrong with a file goes in the report; only an exceeded
// limit, a full disk and an interrupt stop it.
type fileReader struct {
	*Copy
	into    *spool
	walker  archive.Walker
	aliases yamllimit.Budget
	dates   dateFinder
	packed  int // objects from archives
	unasked int // logs

	databases map[string]*sqliteCopy // by the name of the original
	stores    map[string]string      // for each key of an object, the path of the snapshot that has it
}

func (c *Copy) readFiles(ctx context.Context, into *spool) error {
	r := &fileReader{Copy: c, into: into, dates: dateFinder{now: time.Now().Unix()}}
	r.databases = map[string]*sqliteCopy{}
	r.stores = map[string]string{}
	r.walker = archive.Walker{
		Total: cmp.Or(c.options.limits, archiveLimits), MaxDepth: maxArchiveDepth, TempDir: into.dir,
		FollowLinks: true, OutsideNames: true,
		Visit: func(f archive.File) error { return r.readFile(ctx, f) },
		Skip:  r.skipFile,
	}
	for _, argument := range c.options.Files {
		if err := r.readArgument(ctx, argument); err != nil {
			return err
		}
	}
	for _, name := range slices.Sorted(maps.Keys(r.databases)) {
		if err := r.readDatabase(ctx, r.databases[name]); err != nil {
			return err
		}
	}
	if r.unasked > 0 {
		c.report.add("Left out", fmt.Sprintf("container logs (%d); --include-logs keeps them", r.unasked))
	}
	var outliers int
	if c.Date, outliers = r.dates.date(); outliers > 0 {
		c.report.add("Newer than the estimated date", fmt.Sprintf("objects whose ages may be invalid (%d)", outliers))
	}
	return context.Cause(ctx)
}

func (r *fileReader) readArgument(ctx context.Context, argument string) (err error) {
	if argument == "-" {
		err = r.walker.Stream(ctx, "standard input", closable(r.options.Stdin))
	} else {
		err = r.walker.Path(ctx, argument)
	}
	if _, ok := errors.AsType[*archive.LimitError](err); ok {
		return fmt.Errorf("%w; unpack it, and import the directory", err)
	}
	return err
}

func (r *fileReader) skip(problem error) { r.report.add(damaged, problem.Error()) }

// skipFile reports a file that was left out, or could not be read to its end.
func (r *fileReader) skipFile(file archive.Entry, reason error) {
	switch {
	case errors.Is(reason, archive.ErrHidden), errors.Is(reason, archive.ErrNotRegular):
		r.report.add(otherFiles, file.Path)
	case errors.Is(reason, archive.ErrUnsupported), errors.Is(reason, archive.ErrPassword):
		r.skip(fmt.Errorf("%s: %w; unpack it first", file.Path, reason))
	case strings.HasPrefix(reason.Error(), file.Path+": "): // from the parser
		r.skip(reason)
	default:
		r.skip(fmt.Errorf("%s: %w", file.Path, reason))
	}
}

func (r *fileReader) readFile(ctx context.Context, f archive.File) error {
	name := strings.TrimSuffix(strings.TrimSuffix(f.Path, ".gz"), ".xz")
	extension := strings.ToLower(path.Ext(name))
	log, isLog := logAt(name)
	switch {
	case isSnapshot(f):
		return r.readSnapshot(ctx, f)
	case isSQLite(f):
		return r.copyDatabase(f, name)
	case isSQLiteSidecar(name):
		return r.copySidecar(f, name)
	case f.Named():
		return r.readText(f, name)
	case isLog:
		return r.readLog(log, f)
	case isOtherVersion(name):
		r.report.add("Skipped, copies in an API version that the source did not prefer", f.Path)
	case extension == ".json", extension == ".yaml", extension == ".yml",
		extension == ".txt" && dumpStart.Match(f.Head()):
		return r.readText(f, name)
	default:
		r.report.add(otherFiles, f.Path)
	}
	return nil
}

func (r *fileReader) readText(f archive.File, name string) error {
	var objects, others int
	evidence := r.newEvidence(name)
	options := dump.Options{
		ItemType: itemTypeAt(name), Aliases: &r.aliases, MaxObjectBytes: maxObjectText, EndList: evidence.list,
		Skip: func(problem error) {
			evidence.damage(problem)
			r.skip(problem)
		},
		Visit: func(o dump.Object) error {
			evidence.object(o)
			if o.Kind == "" && !f.Named() {
				others++
				return nil
			}
			objects++
			return r.add(f, o)
		},
		Log: func(namespace, pod, container string, text io.Reader) error {
			return r.readLog(spooledLog{namespace: namespace, pod: pod, container: container}, text)
		},
	}
	err := dump.Read(f.Path, f, options)
	evidence.damage(err)
	evidence.finish()
	if others > 0 && objects == 0 {
		r.report.add(otherFiles, f.Path)
	} else if others > 0 {
		r.report.add(notUnderstood, fmt.Sprintf("%s: documents without a kind (%d)", f.Path, others))
	}
	return err
}

// add stops the walk if it fails.
func (r *fileReader) add(f archive.File, o dump.Object) error {
	if !o.TooLarge {
		r.dates.see(o.JSON, f.Modified)
	}
	if f.Packed() {
		r.packed++
	}
	err := r.collect(f.Path, o, r.into)
	if r.packed > maxPackedObjects {
		err = fmt.Errorf("%s: archives may hold at most %d objects; unpack it first", f.Path, maxPackedObjects)
	}
	if err != nil {
		r.walker.Stop(err)
	}
	return err
}

// closable returns a reader whose Close interrupts a blocked Read, which closing a terminal does not.
func closable(in io.Reader) io.ReadCloser {
	r, w := io.Pipe()
	go func() {
		_, err := io.Copy(w, in)
		_ = w.CloseWithError(err)
	}()
	return r
}

// collect adds an object to the spool, unless it is unusable.
func (c *Copy) collect(from string, raw dump.Object, into *spool) error {
	c.report.progress("Reading %s (%d objects so far)", path.Base(from), len(into.entries))
	if o := c.accept(from, raw); o != nil {
		return into.add(o)
	}
	return nil
}
