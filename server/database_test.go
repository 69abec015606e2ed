package server

import (
	"context"
	"testing"

	"github.com/jmoiron/sqlx"
)

func TestLazyViewsAreInstalledOnFirstUse(t *testing.T) {
	for name, use := range map[string]func(*Cluster) error{
		"query": func(c *Cluster) error { return c.Database().Get(new(int), `SELECT count(*) FROM namespaces`) },
		"table": func(c *Cluster) error {
			request := clientOf(t, c).CoreV1().RESTClient().Get().Resource("namespaces").Name("default")
			return request.SetHeader("Accept", "application/json;as=Table;v=v1;g=meta.k8s.io").Do(t.Context()).Error()
		},
	} {
		config := testConfig(t.TempDir())
		config.LazyViews = true
		c := mustStart(t, config)
		if c.store.Reader().Get(new(int), `SELECT count(*) FROM namespaces`) == nil {
			t.Fatal("the start installed the views")
		}
		if err := use(c); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestAnEditedViewIsLoggedWhenItIsReplaced(t *testing.T) {
	dir := t.TempDir()
	c, _ := startLogged(t, dir, "")
	must(t, c.store.WithWriter(t.Context(), func(ctx context.Context, db *sqlx.Conn) error {
		var view string
		if err := db.GetContext(ctx, &view, `SELECT sql FROM sqlite_schema WHERE name = 'configmaps'`); err != nil {
			return err
		}
		_, err := db.ExecContext(ctx, "DROP VIEW configmaps;"+view+" AND l.name <> 'my edit'")
		return err
	}))
	must(t, c.Stop())
	_, log := startLogged(t, dir, "")
	log.want(t, "name=configmaps", "my edit")
}
