package watch

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"unicode/utf8"

	"github.com/jmoiron/sqlx"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"kuberow/api/kinds"
	"kuberow/internal/base/screen"
	"kuberow/walkthrough/inspect/ripple"
)

// Watch says what to watch, and where it is told.
type Watch struct {
	Client    rest.Interface
	DB        *sqlx.DB // the server's file
	Resource  *kinds.Resource
	Namespace string // "" for all
	Name      string // "" for all
	Selector  string // of labels
	From      int64  // the revision to begin after; 0 begins with what there is, as ADDED
	ToNow     bool   // end when all is told that has happened so far
	Wire      bool   // print the events as they come
	Width     int    // columns of a line; 0 for any number
	Out       io.Writer
	Notes     io.Writer // where it says that it goes on

	names int   // columns of the longest so far
	now   int64 // the revision at which it began to watch
	done  bool  // a bookmark has said that all up to now is told; an event cannot, as a revision may have several
}

// event is a frame of the stream.
type event struct {
	Type   string
	Object json.RawMessage
}

// Run prints events until ctx ends, ToNow is reached, or the server refuses to go on.
func (w *Watch) Run(ctx context.Context) error {
	if err := w.DB.GetContext(ctx, &w.now, `SELECT current_revision FROM store`); err != nil {
		return fmt.Errorf("read the current revision: %w", err)
	}
	if w.From > w.now { // the server would wait for it
		return fmt.Errorf("revision %d is in the future; the newest is %d", w.From, w.now)
	}
	for {
		err := w.once(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return w.explain(err)
		}
		if w.done {
			return nil
		}
		if w.ToNow {
			continue
		}
		fmt.Fprintf(w.Notes, "The watch timed out. Resuming from revision %d.\n", w.From)
	}
}

// once is one watch. From moves with what it tells, so that the next one goes on there.
func (w *Watch) once(ctx context.Context) error {
	body, err := w.request().Stream(ctx)
	if err != nil {
		return err
	}
	defer body.Close()
	frames := json.NewDecoder(body)
	for initial := w.From == 0; ; {
		var frame json.RawMessage
		if err := frames.Decode(&frame); errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return nil
		} else if err != nil {
			return fmt.Errorf("read the watch: %w", err)
		}
		if w.Wire {
			fmt.Fprintln(w.Out, screen.PlainJSON(string(frame)))
		}
		revision, err := w.tell(ctx, frame, initial)
		if err != nil {
			return err
		}
		if revision != 0 {
			w.From, initial = revision, false
		}
		if w.done {
			return nil
		}
	}
}

// tell prints an event, and gives the revision up to which all is told; 0 for not yet: what there is at the beginning
// comes in the order of its keys, and a bookmark after it says as of when that was.
func (w *Watch) tell(ctx context.Context, frame []byte, initial bool) (revision int64, err error) {
	var e event
	var o metav1.PartialObjectMetadata
	if err = json.Unmarshal(frame, &e); err == nil && e.Type == "ERROR" {
		refused := &apierrors.StatusError{}
		return 0, errors.Join(json.Unmarshal(e.Object, &refused.ErrStatus), refused)
	}
	if err == nil {
		err = json.Unmarshal(e.Object, &o)
	}
	if err == nil {
		revision, err = strconv.ParseInt(o.ResourceVersion, 10, 64)
	}
	if err != nil {
		return 0, fmt.Errorf("read the event %.80q: %w", frame, err)
	}
	if e.Type == "BOOKMARK" {
		w.done = w.ToNow && revision >= w.now
		return revision, nil
	}
	if !w.Wire {
		what := "is there"
		if !initial {
			if what, err = ripple.What(ctx, w.DB, w.Resource.Key(o.Namespace, o.Name), revision); err != nil {
				return 0, err
			}
		}
		w.line(e.Type, revision, &o, what)
	}
	if initial {
		revision = 0
	}
	return revision, nil
}

// line prints an event. Names get as much room as the longest so far.
func (w *Watch) line(kind string, revision int64, o *metav1.PartialObjectMetadata, what string) {
	name := o.Name
	if w.Namespace == "" && o.Namespace != "" {
		name = o.Namespace + "/" + name
	}
	w.names = max(w.names, utf8.RuneCountInString(name))
	fmt.Fprintln(w.Out, screen.Cut(screen.Plain(fmt.Sprintf("%-8s  %5d  %-*s  %s", kind, revision, w.names, name, what)), w.Width))
}

// request is the watch as any client asks for it. Bookmarks keep the revision new, so that compaction does not catch up with it.
func (w *Watch) request() *rest.Request {
	version := w.Resource.Versions[0].GVK.Version
	root := []string{"/apis", w.Resource.Group, version}
	if w.Resource.Group == "" {
		root = []string{"/api", version}
	}
	r := w.Client.Get().AbsPath(root...).NamespaceIfScoped(w.Namespace, w.Resource.Namespaced && w.Namespace != "").Resource(w.Resource.Name).
		Param("watch", "true").Param("allowWatchBookmarks", "true")
	if w.Name != "" {
		r.Param("fieldSelector", "metadata.name="+w.Name)
	}
	if w.Selector != "" {
		r.Param("labelSelector", w.Selector)
	}
	if w.ToNow { // a bookmark comes two seconds before the end
		r.Param("timeoutSeconds", "3")
	}
	if w.From == 0 {
		return r.Param("sendInitialEvents", "true").Param("resourceVersionMatch", "NotOlderThan")
	}
	return r.Param("resourceVersion", strconv.FormatInt(w.From, 10))
}

// explain adds to the refusal that every client of a watch must know what it can do.
func (w *Watch) explain(err error) error {
	if apierrors.IsResourceExpired(err) || apierrors.IsGone(err) {
		return fmt.Errorf("410 Gone: %w. Compaction has removed changes after revision %d, and a watch cannot skip any. "+
			"To start again from the current state, omit --from", err, w.From)
	}
	return fmt.Errorf("watch %s: %w", w.Resource.Name, err)
}
