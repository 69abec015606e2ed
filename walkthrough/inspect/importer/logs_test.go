package importer

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"kuberow/simulator/podstore"
)

func TestLogs(t *testing.T) {
	pod, err := os.ReadFile(partial)
	must(t, err)
	const (
		gathered = "namespaces/shop/pods/db-0/db/db/logs/"
		bundled  = "cluster-resources/pods/logs/shop/db-0/"
		early    = "2024-01-02T03:00:00.5Z early\n"
	)
	dir := tree{
		"all.yaml": string(pod),
		"lease.yaml": "apiVersion: coordination.k8s.io/v1\nkind: Lease\nmetadata: {name: l}\n" +
			"spec: {renewTime: '2024-01-02T04:00:00.000000Z'}",
		gathered + "current.log":           early + "2024-01-02T03:59:30Z late\n",
		gathered + "previous.insecure.log": "",
		bundled + "db-previous.log": "start\n" + `got {"kind":"Secret","data":{"p":"swordfish"}}` + "\n" +
			"2020-01-01T00:00:00Z own time\n",
		bundled + "manifest.log": "data:\n  p: swordfish\nkind: Secret\nand more: [\n",
		bundled + "long.log":     strings.Repeat("filler line\n", 200_000) + "end\n",
		"shop/db-0/logs.txt": "==== START logs for container side of pod shop/db-0 ====\nno newline" +
			"==== END logs for container side of pod shop/db-0 ====\n",
		"cluster-resources/pods/logs/shop/absent/c.log": "x\n",
	}.dir(t)

	without, log := runImport(t, Options{Files: []string{dir}})
	contains(t, log, "container logs (6); --include-logs")
	response, _ := serve(t, without.options.DataDir).try("GET", crashing+"/log", "")
	contains(t, response, "--include-logs")

	imported, log := runImport(t, Options{Files: []string{dir}, Logs: true})
	contains(t, log, "last 256 KiB:\n  shop/db-0/long", "shop/absent/c", "shop/db-0/db (previous)")
	got := rows(t, imported, fmt.Sprintf(`SELECT log FROM container_log WHERE container IN ('manifest', 'side')
		UNION ALL SELECT substr(log, -4) FROM container_log WHERE length(log) BETWEEN %d - 13 AND %[1]d ORDER BY 1`,
		podstore.MaxLogBytes))
	if want := " (hidden)\n, no newline,end\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	original := serve(t, imported.options.DataDir)
	for _, c := range []*cluster{original, original.fork()} {
		for option, want := range map[string]string{
			"follow=true":                    "early\nlate\n",
			"tailLines=1":                    "late\n",
			"sinceTime=2024-01-02T03:30:00Z": "late\n",
			"timestamps=true&limitBytes=29":  early,
			"previous=true&timestamps=true":  "start\n(hidden)\n2020-01-01T00:00:00Z own time\n",
		} {
			got, err := c.client.Get().RequestURI(crashing + "/log?" + option).DoRaw(t.Context())
			if err != nil || string(got) != want {
				t.Errorf("%s: got %q, %v; want %q", option, got, err, want)
			}
		}
	}
	recent, err := original.client.Get().RequestURI(crashing + "/log?sinceSeconds=60").DoRaw(t.Context())
	if err != nil || string(recent) != "late\n" {
		t.Errorf("the last minute before the dump: got %q, %v", recent, err)
	}
}
