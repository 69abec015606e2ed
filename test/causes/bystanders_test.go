package causes

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kuberow/test/e2e"
)

var bystanderSeeds = flag.Uint64("bystander-seeds", 2, "number of seeds of TestBystandersChangeNoRipple")

const bystanders = "/api/v1/namespaces/bystanders"

// addBystanders creates workloads that fail in different ways, and that their controllers keep retrying.
func (c *cluster) addBystanders() {
	c.send("bystander", "POST", bystanders+"/resourcequotas", `{metadata: {name: q}, spec: {hard: {pods: "3"}}}`)
	for i, spec := range []string{
		`containers: [{name: c, image: busybox, command: [sh, -c, "exit 1"]}]`,
		`containers: [{name: c, image: "nginx:typo"}]`,
		`nodeSelector: {disk: none}, containers: [{name: c, image: nginx}]`,
		`serviceAccountName: w, containers: [{name: c, image: nginx}]`,
		`containers: [{name: c, image: nginx}]`, // which exceeds the quota
	} {
		c.do("bystander", "bystanders", fmt.Sprintf(`POST deployments {metadata: {name: b%d}, spec: {replicas: %d,
			selector: {matchLabels: {app: b%[1]d}}, template: {metadata: {labels: {app: b%[1]d}}, spec: {%[3]s}}}}`,
			i, 1+i/4*99, spec))
	}
}

// varying matches what depends on the number of earlier writes or pods: generated names, and the choice of a node.
var varying = regexp.MustCompile(`(-[bcdfghjklmnpqrstvwxz2456789]{5})\b|node-\d`)

func (c *cluster) rippleOf(command string) string {
	origins := query[string](c, `SELECT origin FROM request WHERE command = ?`, command)
	if len(origins) == 0 { // the command changed nothing
		return ""
	}
	out, err := exec.Command(e2e.Kuberow(c.t), "ripple", origins[0], "--data-dir", c.dir).CombinedOutput()
	e2e.Must(c.t, err)
	return varying.ReplaceAllString(string(out), "*")
}

// ripplesOf runs a script, and returns each command's ripple when it is new, and again at the end.
func ripplesOf(t *testing.T, script []step, withBystanders bool) (ripples []string) {
	c := serve(t)
	begin := c.now() + 30
	for _, name := range []string{"bystanders", "own"} {
		c.send("setup", "POST", "/api/v1/namespaces", "metadata: {name: "+name+"}")
	}
	if withBystanders {
		c.addBystanders()
	}
	c.advance(begin - c.now())
	for i, s := range script {
		end := c.now() + 2 + int64(s.seconds)
		c.do(fmt.Sprint("command ", i), "own", s.request)
		ripples = append(ripples, c.rippleOf(fmt.Sprint("command ", i)))
		if withBystanders { // so that a retry succeeds soon after the command
			c.send("bystander", "PATCH", bystanders+"/resourcequotas/q", fmt.Sprintf(`spec: {hard: {pods: "%d"}}`, 4+i))
		}
		c.advance(max(end-c.now(), 0))
	}
	for i := range script {
		ripples = append(ripples, c.rippleOf(fmt.Sprint("command ", i)))
	}
	return ripples
}

func TestBystandersChangeNoRipple(t *testing.T) {
	for seed := range *bystanderSeeds {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			script := generate(seed)
			first := script[0].namespace
			script = slices.DeleteFunc(script, func(s step) bool { return s.namespace != first })
			// The bystanders wait for an account of this name, and no controller reacts to it.
			script = slices.Insert(script, rand.New(rand.NewPCG(seed, 1)).IntN(len(script)),
				step{request: "POST serviceaccounts {metadata: {name: w}}"})
			alone := ripplesOf(t, script, false)
			for i, got := range ripplesOf(t, script, true) {
				if got != alone[i] {
					t.Errorf("%v\nalone:\n%s\nwith bystanders:\n%s", script[i%len(script)], alone[i], got)
				}
			}
			if !strings.Contains(strings.Join(alone, ""), "kubelet") {
				t.Errorf("the commands started no pod:\n%s", lines(alone))
			}
		})
	}
}
