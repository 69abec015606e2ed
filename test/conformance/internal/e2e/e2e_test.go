//go:build e2e

// Package e2e links upstream's tests, unchanged, into bin/e2e.test. It adds what Ginkgo has no flags for: a timeout
// per test, slow tests first, and a result file for each test as soon as it finishes.
package e2e

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/onsi/ginkgo/v2"
	"github.com/onsi/ginkgo/v2/types"
	upstream "k8s.io/kubernetes/test/e2e"
	"k8s.io/kubernetes/test/e2e/framework"
	"k8s.io/kubernetes/test/e2e/framework/testfiles"
	manifests "k8s.io/kubernetes/test/e2e/testing-manifests"
	"k8s.io/kubernetes/test/fixtures"

	_ "k8s.io/ktesting/format"
	_ "k8s.io/kubernetes/test/e2e/apimachinery"
	_ "k8s.io/kubernetes/test/e2e/apps"
	_ "k8s.io/kubernetes/test/e2e/architecture"
	_ "k8s.io/kubernetes/test/e2e/auth"
	_ "k8s.io/kubernetes/test/e2e/common"
	_ "k8s.io/kubernetes/test/e2e/dra"
	_ "k8s.io/kubernetes/test/e2e/framework/debug/init"
	_ "k8s.io/kubernetes/test/e2e/framework/node/init"
	_ "k8s.io/kubernetes/test/e2e/instrumentation"
	_ "k8s.io/kubernetes/test/e2e/kubectl"
	_ "k8s.io/kubernetes/test/e2e/network"
	_ "k8s.io/kubernetes/test/e2e/node"
	_ "k8s.io/kubernetes/test/e2e/scheduling"
	_ "k8s.io/kubernetes/test/e2e/storage"
)

var (
	resultsDir  = flag.String("results-dir", "", "directory that receives a JSON report for each test")
	specTimeout = flag.Duration("spec-timeout", time.Hour, "timeout for each test")
)

func TestMain(m *testing.M) {
	framework.RegisterCommonFlags(flag.CommandLine)
	framework.RegisterClusterFlags(flag.CommandLine)
	flag.Parse()
	ginkgo.AddTreeConstructionNodeArgsTransformer(decorate)
	testfiles.AddFileSource(manifests.GetE2ETestingManifestsFS())
	testfiles.AddFileSource(fixtures.GetTestFixturesFS())
	framework.AfterReadingAllFlags(&framework.TestContext)
	ginkgo.ReportAfterEach(saveResult) // only now: the call above previews the suite, which drops top-level hooks
	os.Exit(m.Run())
}

func TestE2E(t *testing.T) { upstream.RunE2ETests(t) }

// slow matches the tests that wait for minutes to see that nothing happens.
var slow = regexp.MustCompile(`\*not\* be restarted|should not schedule|compacted away|monotonically|failing subpath`)

func decorate(node types.NodeType, _ ginkgo.Offset, text string, args []any) (string, []any, []error) {
	if node != types.NodeTypeIt {
		return text, args, nil
	}
	if slices.ContainsFunc(args, takesContext) { // Ginkgo cannot interrupt any other test
		args = append([]any{ginkgo.SpecTimeout(*specTimeout)}, args...)
	}
	if slow.MatchString(fmt.Sprint(text, args)) {
		args = append(args, ginkgo.SpecPriority(1))
	}
	return text, args, nil
}

func takesContext(arg any) bool {
	body := reflect.ValueOf(arg)
	return body.Kind() == reflect.Func && body.Type().NumIn() == 1
}

func saveResult(report ginkgo.SpecReport) {
	if *resultsDir == "" || report.NumAttempts == 0 {
		return
	}
	data, err := json.Marshal(report)
	framework.ExpectNoError(err)
	// The runner reads the directory meanwhile, and must not see part of a file.
	path := filepath.Join(*resultsDir, fmt.Sprintf("%d-%d", time.Now().UnixNano(), os.Getpid()))
	framework.ExpectNoError(os.WriteFile(path, data, 0o644))
	framework.ExpectNoError(os.Rename(path, path+".json"))
}
