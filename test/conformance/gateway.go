package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/onsi/ginkgo/v2/types"
)

var gatewayResult = regexp.MustCompile(`(?m)^    --- (PASS|FAIL): TestConformance/(\w+) \((\S+)\)$`)

// gatewayTests returns names such as "[sig-gateway-core] HTTPRouteWeight", so that each level gets a row.
func gatewayTests(o options) (names []string, err error) {
	if !o.docker() {
		return nil, errors.New("the gateway suite needs RUNTIME=docker")
	}
	out, err := exec.Command(o.tests, "-list-tests").CombinedOutput()
	if err != nil {
		return nil, fmt.Errorf("list tests: %w\n%s", err, out)
	}
	for _, line := range parseList(string(out)) {
		level, name, _ := strings.Cut(line, " ")
		names = append(names, fmt.Sprintf("[sig-gateway-%s] %s", level, name))
	}
	return names, nil
}

// runGateway runs Go tests, and writes their results as Ginkgo's reports. The tests connect to each Gateway's own
// address, which the engine's host can reach.
func (c *cluster) runGateway(ctx context.Context, g group, results string) error {
	install := c.command(ctx, c.kuberow, "install", "gateway-api", "--data-dir", c.data())
	if out, err := install.CombinedOutput(); err != nil {
		return fmt.Errorf("install the CRDs: %w\n%s", err, out)
	}
	var short []string
	full := map[string]string{}
	for _, test := range g.tests {
		_, name, _ := strings.Cut(test, " ")
		short = append(short, name)
		full[name] = test
	}
	log, err := os.Create(filepath.Join(c.dir, "tests.log"))
	if err != nil {
		return err
	}
	cmd := c.command(ctx, c.tests, "-test.v", "-test.timeout=1h", "-test.parallel", fmt.Sprint(g.workers),
		"-test.run", "TestConformance/^("+strings.Join(short, "|")+")$", "-registry", registry())
	cmd.Env = append(os.Environ(), "KUBECONFIG="+c.kubeconfig())
	cmd.Stdout = log
	cmd.Stderr = log
	runErr := errors.Join(cmd.Run(), log.Close())
	if cmd.ProcessState == nil { // failed tests are reported from the log
		return fmt.Errorf("run tests: %w", runErr)
	}
	text, err := os.ReadFile(log.Name())
	for _, match := range gatewayResult.FindAllStringSubmatch(string(text), -1) {
		spec := types.SpecReport{LeafNodeText: full[match[2]], State: types.SpecStatePassed}
		spec.RunTime, _ = time.ParseDuration(match[3])
		if match[1] == "FAIL" {
			spec.State = types.SpecStateFailed
			spec.Failure.Message = "see tests.log"
		}
		data, _ := json.Marshal(spec)
		path := filepath.Join(results, match[2]) // the runner must not see part of a file
		err = errors.Join(err, os.WriteFile(path, data, 0o644), os.Rename(path, path+".json"))
	}
	return errors.Join(err, ctx.Err())
}
