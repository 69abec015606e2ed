package sqlshell_test

import (
	"strings"
	"testing"
)

func TestDescribe(t *testing.T) {
	s, out := open(t)
	s.Width = 80
	for _, statement := range []string{"CREATE TABLE my_notes (note)", ".describe PODS", ".describe my_notes", ".describe",
		".describe leases_row", ".describe object_problems", ".schema config_problems"} {
		if err := s.Run(t.Context(), statement); err != nil {
			t.Fatal(err)
		}
	}
	for _, want := range []string{
		"pods                      one row per pod, a group of containers that run\n",
		"\n  restarts                how many times its containers have restarted\n",
		"\nmy_notes\n  note\n",
		"\n  id                      kv.id of this version\n",
		"\n  certain                 1 if the rows prove the cause\n",
		"\nCREATE VIEW config_problems AS\n",
		"\ncertificatesigningrequests\n                          one row per request for a certificate\n",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no %q in\n%s", want, out)
		}
	}
}

func TestErrorsSuggestANextStep(t *testing.T) {
	s, _ := open(t)
	for _, c := range []struct{ statement, want string }{
		{"SELECT s.cluster_ip FROM services AS s", "try services.clusterip; .describe services lists its columns"},
		{"SELECT id FROM deployments", "id is a column of deployments_row, "},
		{"SELECT verdict FROM pods", "verdict is a column of verdicts"},
		{"UPDATE pod_containers SET image = 'nginx'", "UPDATE all_objects SET json"},
		{"CREATE VIEW v AS SELECT * FROM jobs_row; DROP VIEW jobs_row; SELECT * FROM v", "reads this temporary view"},
		{".describe nothing", ".tables"},
		{".entry 99", "no such entry"},
		{".entry last", "usage"},
		{"DROP VIEW start_here; SELECT * FROM start_here", "run kuberow serve"},
		{"DROP VIEW pod_containers; SELECT * FROM pod_containers", "run kuberow serve"},
		{"SELECT verdict FROM pods", "no such column: verdict"},
	} {
		if err := s.Run(t.Context(), c.statement); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", c.statement, err, c.want)
		}
	}
}
