package sqlstore_test

import (
	"bytes"
	"path/filepath"
	"slices"
	"testing"

	"github.com/jmoiron/sqlx"

	"kuberow/sqlstore"
)

// A file of an earlier release has the same version, but no record of statements.
func TestStatementsAreAddedSilently(t *testing.T) {
	var log bytes.Buffer
	options := sqlstore.Options{Path: filepath.Join(t.TempDir(), "cluster.db"), NoSync: true, Logger: warningsTo(&log)}
	s, err := sqlstore.Open(t.Context(), options)
	must(t, err)
	must(t, s.Close())
	other := sqlx.NewDb(foreign(t, options.Path, `DROP TRIGGER proposal_statement_insert`,
		`DROP TABLE proposal_statement`, `INSERT INTO proposal (key) VALUES ('old')`), "sqlite")
	if problems, err := sqlstore.CheckSchema(t.Context(), other); err != nil || len(problems) > 0 {
		t.Errorf("CheckSchema = %v, %v", problems, err)
	}
	must(t, other.Close())

	s, err = sqlstore.Open(t.Context(), options)
	must(t, err)
	defer func() { must(t, s.Close()) }()
	foreign(t, options.Path, `BEGIN; INSERT INTO proposal (key) VALUES ('a'), ('b');
		INSERT INTO proposal (key) VALUES ('c'); COMMIT`)
	ps, err := s.Proposals(t.Context(), 10)
	must(t, err)
	if len(ps) != 4 || ps[0].Command != "" || ps[1].Run != ps[2].Run || ps[2].Run == ps[3].Run || log.Len() > 0 {
		t.Errorf("got the proposals %+v, and the warnings %q", ps, &log)
	}
}

func TestOnlyPendingProposalsKeepTheirStatements(t *testing.T) {
	d := open(t)
	foreign(t, d.Path(), `INSERT INTO proposal (key) VALUES ('withdrawn'), ('finished'), ('pending')`,
		`DELETE FROM proposal WHERE key = 'withdrawn'`)
	ps, err := d.Proposals(t.Context(), 1)
	must(t, err)
	must(t, d.FinishProposal(t.Context(), ps[0].ID, "", sqlstore.ProposalDone, ""))
	got := d.rows(`SELECT coalesce(key, 'withdrawn') FROM proposal_statement LEFT JOIN proposal USING (id)`)
	if !slices.Equal(got, []string{"pending"}) {
		t.Errorf("got statements for %q, want one for the pending proposal", got)
	}
}
