package importer

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/jmoiron/sqlx"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"kuberow/walkthrough/inspect/importer/dump"
	"kuberow/walkthrough/inspect/redact"
)

// secretValues has the source's Secret values and other credentials, and the names that must stay visible. It is never
// stored.
type secretValues struct {
	mu    sync.RWMutex
	known redact.Known
}

// learn takes an object whose values have not been removed yet.
func (s *secretValues) learn(o *object) {
	var secret struct {
		Data       map[string][]byte
		StringData map[string]string
	}
	if o.gvk.GroupKind() == secretKind {
		_ = json.Unmarshal(o.json, &secret) // an entry that a dump has redacted does not stop the others
	}
	names := namesInPods(o.json)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, name := range append(names, o.namespace, o.name) {
		s.known.AddName(name)
	}
	for key, value := range secret.Data {
		s.known.AddSecret(key, string(value))
	}
	for key, value := range secret.StringData {
		s.known.AddSecret(key, value)
	}
}

// learnCredentials takes values that were recognized outside Secrets, so that none is hidden in one place and shown in
// another. Recognition can be wrong, so a word that other settings have by chance is left out.
func (s *secretValues) learnCredentials(values []string) {
	for _, value := range values {
		if !redact.IsPlainWord(value) && standInNumber(value) == 0 {
			s.mu.Lock()
			s.known.AddSecret("", value)
			s.mu.Unlock()
		}
	}
}

// podNames has the fields of a pod's spec that the copy shows anyway.
type podNames struct {
	Containers, InitContainers []struct{ Name, Image string }

	Template, JobTemplate *struct{ Spec podNames }
}

// namesInPods returns the names and images of the containers in a pod or workload.
func namesInPods(text []byte) (names []string) {
	if !bytes.Contains(text, []byte(`"containers"`)) {
		return nil
	}
	next := &struct{ Spec podNames }{}
	_ = json.Unmarshal(text, next) // a custom resource may use these fields for something else
	for ; next != nil; next = cmp.Or(next.Spec.Template, next.Spec.JobTemplate) {
		for _, container := range slices.Concat(next.Spec.Containers, next.Spec.InitContainers) {
			names = append(names, container.Name, container.Image)
		}
	}
	return names
}

// unpaired is the position of a value that has no stored stand-in.
const unpaired = math.MaxInt

// hideCopies runs just before an object is written, because its Secret or Service may come later in the input.
func (c *Copy) hideCopies(o *object) {
	c.secrets.mu.RLock()
	defer c.secrets.mu.RUnlock()
	if !c.secrets.known.HasCopies() || o.gvk.GroupKind() == secretKind {
		return
	}
	if redact.MayHoldCopies(o.json) {
		c.replaceJSON(o, c.secrets.known.CredentialsInJSON(o.json, func(_, value string) string {
			if standInNumber(value) > 0 { // from accept
				return value
			}
			return c.standIns.of(value, o.uid, unpaired)
		}))
	}
	c.replaceJSON(o, c.secrets.known.CopiesInMessages(o.json, o.gvk.Kind == "Event"))
}

// hideCopiesInLog takes a stored log, and leaves the time at the start of each line alone.
func (c *Copy) hideCopiesInLog(name string, log []byte) (hidden []byte) {
	c.secrets.mu.RLock()
	defer c.secrets.mu.RUnlock()
	if c.secrets.known.CopiesInText(string(log)) == string(log) {
		return log
	}
	c.report.add(secretsInLogs, name)
	for line := range strings.Lines(string(log)) {
		stamp, _, _ := strings.Cut(line, " ")
		hidden = append(hidden, stamp+c.secrets.known.CopiesInText(line[len(stamp):])...)
	}
	return hidden
}

// relearnSecrets reads the credentials before a recording continues, because its watchers list in no particular order.
func (c *Copy) relearnSecrets(ctx context.Context, db *sqlx.DB) error {
	if c.options.Secrets {
		return nil
	}
	if err := c.secrets.recallNames(ctx, db); err != nil {
		return fmt.Errorf("read the names of objects: %w", err)
	}
	for _, f := range c.feeds {
		unwatched := *f // the watcher must still list them
		err := c.options.Source.list(ctx, &unwatched, func(raw dump.Object) error {
			if o, err := parse(raw); err == nil && f.groupKind() == secretKind {
				c.secrets.learn(o)
			} else if err == nil {
				_, credentials := new(standIns).hide(o, nil)
				c.secrets.learnCredentials(credentials)
			}
			return nil
		})
		if err != nil && !apierrors.IsForbidden(err) && f.groupKind() == secretKind { // a watcher reports the others
			return fmt.Errorf("list %s in %s: %w", f, c.origin(), err)
		}
	}
	return nil
}

func (s *secretValues) recallNames(ctx context.Context, db *sqlx.DB) error {
	rows, err := db.QueryContext(ctx, `SELECT live.key, CAST(kv.value AS BLOB) FROM live JOIN kv USING (id)`)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		var key string
		var value []byte
		if err := rows.Scan(&key, &value); err != nil {
			return err
		}
		s.learn(&object{name: path.Base(key), json: value})
	}
	return rows.Err()
}
