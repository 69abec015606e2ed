package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func TestSystemsAlternateBatchByBatch(t *testing.T) {
	for failing, want := range map[string]string{
		"":   "a0 b0 b1 a1 a2 b2 a-recorded b-recorded",
		"b1": "a0 b0 b1",
	} {
		r := &round{}
		for _, name := range []string{"a", "b"} {
			r.trials = append(r.trials, &trial{cluster: &cluster{system: system{name: name}}})
		}
		var calls []string
		err := r.alternate(func(of *trial) []test {
			name := of.cluster.system.name
			only := test{record: func() { calls = append(calls, name+"-recorded") }}
			for i := range 3 {
				batch := fmt.Sprint(name, i)
				only.batches = append(only.batches, func(context.Context) error {
					calls = append(calls, batch)
					if batch == failing {
						return errors.New("wrong response")
					}
					return nil
				})
			}
			return []test{only}
		})(t.Context())
		if got := strings.Join(calls, " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if failing == "" {
			must(t, err)
		} else {
			wantError(t, err, "b: wrong response")
		}
	}
}

func TestBuiltReleasesTakePart(t *testing.T) {
	bin := t.TempDir()
	binary := filepath.Join(bin, "_abc1234", kuberow)
	must(t, os.Mkdir(filepath.Dir(binary), 0o755))
	must(t, os.WriteFile(binary, nil, 0o600))
	must(t, os.Mkdir(filepath.Join(bin, "_unfinished"), 0o755))
	for args, want := range map[string]string{
		"":                         "kuberow etcd kine abc1234",
		"-scale 1":                 "kuberow etcd kine",
		"-systems abc1234,kuberow": "kuberow abc1234",
		"-systems kuberow":         "kuberow",
	} {
		if args == "-scale 1" && runtime.GOOS != "linux" {
			continue
		}
		o, err := parseOptions(append(strings.Fields(args), "-bin", bin))
		must(t, err)
		var names []string
		for _, s := range o.systems {
			names = append(names, s.name)
			if runs := *o.binaries[s.programs[0].name]; s.isRelease() != (runs == binary) {
				t.Errorf("%s runs %s", s.name, runs)
			}
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%q selects %q, want %q", args, got, want)
		}
	}
	_, err := parseOptions([]string{"-systems", "etcd,abc1234", "-bin", bin})
	wantError(t, err, "add kuberow")
}

func TestAReleaseIsNotAPeer(t *testing.T) {
	r := example()
	r.Releases = []systemResults{r.Systems[1]}
	r.Releases[0].Name = "abc1234"
	r.Systems = []systemResults{r.Systems[0], r.Systems[2]}
	var out strings.Builder
	must(t, writeReport(r, t.TempDir(), &out))
	peers, releases, _ := strings.Cut(out.String(), "### 5,000 pods, compared with abc1234")
	wantText(t, peers, "| List as JSON | 100 ms | 400 ms | 4.00 |")
	wantText(t, releases, "| List as JSON | 100 ms | 200 ms | 2.00 |")
}
