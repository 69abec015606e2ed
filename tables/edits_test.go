package tables

import (
	"log/slog"
	"strings"
	"testing"
)

func TestOnlyEditsAreLogged(t *testing.T) {
	s := openStore(t)
	definitions := []Definition{backups("a.io")}
	s.install(t, definitions...)
	have, err := installed(t.Context(), s)
	if err != nil {
		t.Fatal(err)
	}
	pods := have.objects["pods"].SQL
	s.MustExec("DROP VIEW pods;" + strings.Replace(pods, builtinMark, builtinMark+"-- edited view\n", 1))
	s.MustExec("DROP VIEW backups;" + have.objects["backups"].SQL + " AND 'edited custom view'")
	s.MustExec("DROP TRIGGER jobs_delete;" +
		strings.Replace(have.triggers["jobs_delete"].SQL, "BEGIN", "BEGIN SELECT 'edited trigger';", 1))
	s.MustExec(strings.Replace(pods, "VIEW pods", "VIEW my_pods", 1))
	s.MustExec("DROP VIEW nodes; CREATE VIEW nodes AS\n" + builtinMark + "SELECT 'earlier release'")
	s.MustExec("DROP VIEW secrets;" + withChecksum("CREATE VIEW secrets AS\n"+builtinMark+"SELECT 'another build'"))

	var log strings.Builder
	installer := Installer{Log: slog.New(slog.NewTextHandler(&log, nil))}
	for range 2 {
		if err := installer.Install(t.Context(), s); err != nil {
			t.Fatal(err)
		}
		if _, err := installer.InstallCustom(t.Context(), s, definitions); err != nil {
			t.Fatal(err)
		}
	}
	edits := []string{"edited view", "edited custom view", "edited trigger"}
	for _, edit := range edits {
		if !strings.Contains(log.String(), edit) {
			t.Errorf("the log lacks %q", edit)
		}
	}
	if strings.Count(log.String(), "\n") != len(edits) {
		t.Errorf("want %d warnings, got:\n%s", len(edits), &log)
	}
}
