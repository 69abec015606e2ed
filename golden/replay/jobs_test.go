//go:build !windows

package replay

import (
	"cmp"
	"io"
	"os"
	"strings"
	"testing"
)

func TestOnlyAKilledOrAwaitedJobMayFail(t *testing.T) {
	// Like kubectl get -w, the job handles a signal by exiting with 1. Unprompted, it fails once the file "end" exists.
	const job = `$ sh -c 'trap "exit 1" TERM; trap "" USR1; "$CLIENT" prepare; : >up; ` +
		`until test -e end; do sleep 0.05; done; exit 3' &` + "\n! JOB=$!; test -e up\n"
	const end = "! touch end; ! kill -0 $JOB\n"
	const failed = "exited with status 3"
	for _, shell := range []string{"bash", "sh"} {
		for name, c := range map[string]struct{ draft, message, only string }{
			"another wait":       {draft: job + end + "$ true & wait $!\n", message: failed},
			"a wait for all":     {draft: job + end + "$ true & wait\n", message: failed},
			"a subshell's wait":  {draft: job + end + "$ (wait $JOB; true)\n", message: failed},
			"a wait that is not": {draft: job + end + "$ true || wait $JOB\n", message: failed},
			"another kill":       {draft: job + "$ sleep 600 & kill $!\n" + end, message: failed},
			"a harmless signal":  {draft: job + "$ kill -0 $JOB; kill -s USR1 $JOB\n" + end, message: failed},
			"a late kill":        {draft: job + end + "$ kill $JOB; true & wait\n", message: failed},
			"a high status":      {draft: "$ (exit 255) &\n", message: "exited with status 255"},
			"set -e":             {draft: "$ set -eu\n$ (exit 3) &\n", message: failed},
			"a kill":             {draft: job + "$ kill $!\n! ! kill -0 $JOB\n"},
			"a subshell's kill":  {draft: job + "$ set -eu; (kill -s TERM $JOB); wait\n"},
			"a kill by number":   {draft: job + "$ kill %1; wait\n", only: "bash"},
			"a later wait":       {draft: "$ (exit 3) &\n$ sleep 0\n$ wait $!; test $? = 3 || exit\n"},
			"a wait by number":   {draft: job + "$ : >end; wait %1; test $? = 3 || exit\n"},
			"a wait for success": {draft: "$ true &\n$ wait\n$ wait\n"},
		} {
			if cmp.Or(c.only, shell) != shell {
				continue
			}
			t.Run(name+" in "+shell, func(t *testing.T) {
				t.Parallel()
				d, err := readDocument(writeRecording(t, currentHeader+"# shell: "+shell+"\n"+c.draft))
				if err != nil {
					t.Fatal(err)
				}
				p := Replay{Config: stubServer(t), Env: append(os.Environ(), "CLIENT="+os.Args[0]), Out: io.Discard}
				_, err = p.runOnce(t.Context(), d, nil, 0)
				if (err == nil) != (c.message == "") || err != nil && !strings.Contains(err.Error(), c.message) {
					t.Errorf("got %v, want %q", err, c.message)
				}
			})
		}
	}
}
