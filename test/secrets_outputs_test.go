package test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kuberow/test/e2e"
)

// An exposure is what an output shows while Secrets are stored unencrypted. With encryption, it shows neither value.
type exposure int

const (
	showsNeither   exposure = iota
	mayShowPrinted          // it hides Secrets, but does not recognize a value outside of one
	showsPrinted            // as above, and the test must find the value, which proves that it can
	showsKept
)

// A secretOutput is what a command prints, or the files that it writes.
type secretOutput struct {
	name     string
	command  string
	files    string // if set, this file or directory is searched instead
	contains string // which shows that the output is about the right objects
	exposure exposure
}

// serverOutputs come from a process that can decrypt Secrets.
var serverOutputs = []secretOutput{
	{"data directory", "", ".kuberow", "leaky", showsKept},
	{"audit log", "", "audit.log", "secrets/vault", showsNeither},
	{"events and status", "kuberow kubectl get events,pods -o yaml", "", "Unhealthy", showsPrinted},
	{"journal", "kuberow ssh node-1 journalctl -u kubelet", "", "Unhealthy", showsPrinted},
	{"import", "kuberow import --data-dir imported --kubeconfig .kuberow/kubeconfig", "imported", "vault", showsNeither},
}

// derivedOutputs are searched only without encryption. With it, they either read a data directory that has no value,
// or get the same responses from the server.
var derivedOutputs = []secretOutput{
	{"history", "kuberow history --limit -1", "", "secrets/default/vault", mayShowPrinted},
	{"ripple", "kuberow ripple secret/vault --all", "", "vault", showsNeither},
	{"why", "kuberow why secret/literal", "", "literal", showsNeither},
	{"watch", "kuberow watch secrets --from 1 --to-now", "", "vault", showsNeither},
	{"diagnosis", "kuberow diagnose || test $? = 1", "", "leaky", showsNeither},
	{"diagnosis as JSON", "kuberow diagnose -o json || test $? = 1", "", "leaky", showsNeither},
	{"Raft log", "kuberow raft log --limit 0", "", "vault", showsNeither},
	{"Git export", "kuberow export --git exported --include-events", "exported", "leaky", showsNeither},
	{"submission", "kuberow lab submit", "ada.handin", "secrets/default/vault", showsNeither},
	{
		"feedback", "test -e ada.handin || kuberow lab submit; kuberow lab grade ./vault ada.handin --json --timeout 5m",
		"", "password", showsNeither,
	},
	{
		"wire", "kuberow wire --whole --sql -- kuberow kubectl replace --dry-run=server -f secrets.yaml",
		"", "password", showsNeither,
	},
	{"recording", "kuberow wire --record recording.txt -- sh read.sh", "recording.txt", "<secret:", showsNeither},
}

// unsearchedCommands lists the other commands, by the reason why they need no search.
var unsearchedCommands = map[string][]string{
	"shows Secrets, as the manual says": {"at", "diff", "etcd", "sql"},
	"copies the database":               {"fork", "snapshot save"},
	"prints no stored values": {
		"check", "class", "class schedule", "clock", "cluster", "compact", "completion", "controllers", "docs", "down",
		"envtest", "fail", "image", "install", "lab", "lab new", "lab pack", "lesson new", "member", "node",
		"node add", "raft", "role", "snapshot", "snapshot restore", "stop", "trace", "url", "version",
	},
	"runs the server, whose log and pages are searched": {"serve", "ui", "class serve", "cluster start", "cluster up"},
	"writes or reads the format of lab submit":          {"drill submit", "lesson submit", "lab open"},
	"shows an exercise's own cluster to its user": {
		"drill", "drill solution", "lab check", "lab start", "lab test", "lesson", "lesson next", "lesson test",
	},
	"writes the format of wire --record":                {"replay"},
	"needs an operator; see TestSecretTextIsNeverShown": {"test"},
}

// pageRoutes has the query of each route, with the columns of readPages as $1 to $5.
var pageRoutes = map[string]string{
	"object": "?id=$1", "row": "?id=$1", "ripple": "?origin=$3", "state": "?kind=secrets&at=$2",
	"entry": "?index=$4&term=$5", "diagnosis": "?id=$1", "save": "", "findings": "",
	"version": "?id=$1&at=$2",
}

// unsearchedRoutes are the static files, the feed, which a saved page includes, and the two that the manual says are
// not filtered.
var unsearchedRoutes = []string{"", "feed", "podlogs", "sql"}

// A new command or route must be searched for Secrets, or be listed with the reason why it is not.
func TestSecretsAreConsideredForEveryOutput(t *testing.T) {
	headings := regexp.MustCompile(`(?m)^#+ kuberow (.+)$`).FindAllStringSubmatch(readPage(t, "../docs/cli.md"), -1)
	if len(headings) == 0 {
		t.Fatal("the command reference has no commands")
	}
	for _, heading := range headings {
		runs := func(o secretOutput) bool { return strings.Contains(o.command+" ", "kuberow "+heading[1]+" ") }
		decided := slices.ContainsFunc(slices.Concat(serverOutputs, derivedOutputs), runs)
		for _, commands := range unsearchedCommands {
			decided = decided || slices.Contains(commands, heading[1])
		}
		if !decided {
			t.Errorf("add kuberow %s to serverOutputs, derivedOutputs or unsearchedCommands", heading[1])
		}
	}
	for _, route := range routesOfThePage(t) {
		if _, searched := pageRoutes[route]; !searched && !slices.Contains(unsearchedRoutes, route) {
			t.Errorf("add /%s to pageRoutes or unsearchedRoutes", route)
		}
	}
}

// routesOfThePage reads the source of Page.Handler, because a ServeMux cannot list its patterns.
func routesOfThePage(t *testing.T) (routes []string) {
	file, err := parser.ParseFile(token.NewFileSet(), "page.go", readPage(t, "../walkthrough/inspect/webui/page.go"), 0)
	e2e.Must(t, err)
	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.GenDecl:
			return false
		case *ast.FuncDecl:
			return node.Name.Name == "Handler"
		case *ast.BasicLit:
			pattern := strings.Trim(node.Value, `"`)
			routes = append(routes, pattern[strings.Index(pattern, "/")+1:])
		}
		return true
	})
	if !slices.Contains(routes, "save") {
		t.Fatalf("found only the routes %q", routes)
	}
	return routes
}
