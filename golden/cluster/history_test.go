package cluster

import (
	"errors"
	"strings"
	"testing"

	"kuberow/server/datadir"
	"kuberow/walkthrough/inspect/ripple"
)

func TestWhyAndHistory(t *testing.T) {
	ctx := t.Context()
	config := DefaultConfig()
	config.DataDir = t.TempDir()
	config.SecurePort = 0
	config.ContainerRuntime = "simulated"
	running, err := Start(ctx, config)
	if err == nil {
		err = running.Stop()
	}
	if err != nil {
		t.Fatal(err)
	}
	db, err := datadir.OpenToRead(config.DataDir)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	key, err := datadir.KeyInHistory(ctx, db, "", "namespace/kube-public")
	if err != nil {
		t.Fatal(err)
	}
	chain, err := ripple.Why(ctx, db, key)
	if err != nil {
		t.Fatal(err)
	}
	changes, err := ripple.Changes(ctx, db, ripple.Filter{Key: key, Limit: -1})
	if err != nil {
		t.Fatal(err)
	}
	var why, history strings.Builder
	err = errors.Join(ripple.PrintWhy(chain, 0, &why), ripple.PrintChanges(ctx, db, changes, ripple.Form{}, &history))
	if err != nil {
		t.Fatal(err)
	}
	for name, got := range map[string]string{"why": why.String(), "history": history.String()} {
		if !strings.Contains(got, "kube-public") || strings.Count(got, "created") != 1 {
			t.Errorf("%s printed:\n%s", name, got)
		}
	}
	if _, err := datadir.KeyInHistory(ctx, db, "default", "pod/missing"); err == nil {
		t.Error("found the key of a pod that never existed")
	}
}
