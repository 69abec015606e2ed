package scenarios

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/jsonpath"
	"sigs.k8s.io/yaml"
)

// call is one line of a script: COMMAND RESOURCE[/NAME] ARGS. The commands call the API directly, because starting
// kubectl for each line would take most of the suite's time.
type call struct {
	*testscript.TestScript
	*scenario
	resource, name string
	args           []string // omitted ones are empty
}

// command parses a line with least to most arguments. Unlike testscript, it also expands variables in quotes.
func command(do func(call), least, most int) func(*testscript.TestScript, bool, []string) {
	return func(ts *testscript.TestScript, negated bool, args []string) {
		if negated || len(args) <= least || len(args) > most+1 {
			ts.Fatalf("expected RESOURCE[/NAME] and %d to %d arguments, without negation", least, most)
		}
		c := call{TestScript: ts, scenario: ts.Value("scenario").(*scenario), args: make([]string, most)}
		if c.resource, c.name, _ = strings.Cut(args[0], "/"); c.templates[c.resource] == nil {
			ts.Fatalf("templates.yaml has no resource %q", c.resource)
		}
		for i, arg := range args[1:] {
			c.args[i] = os.Expand(arg, ts.Getenv)
		}
		do(c)
	}
}

// targets returns the objects that the line changes.
func (c call) targets() []unstructured.Unstructured {
	objs, err := c.find(c.resource, c.name)
	c.Check(err)
	if len(objs) == 0 {
		c.Fatalf("no such %s", c.resource)
	}
	return objs
}

func (c call) send(name, fields string) {
	_, err := c.sendPatch(types.MergePatchType, c.resource, name, fields)
	c.Check(err)
}

func create(c call) {
	var fields map[string]any
	c.Check(yaml.Unmarshal([]byte("{"+c.args[0]+"}"), &fields))
	obj, err := c.create(c.resource, c.name, fields)
	c.Check(err)
	c.Setenv("REF", reference(obj))
	if c.resource == "nodes" {
		go c.heartbeat(c.name)
		c.args = []string{`{.spec.taints[?(@.key=="node.kubernetes.io/not-ready")].key}`, ""}
		await(c)
	}
}

func patch(c call) {
	for _, obj := range c.targets() {
		c.send(obj.GetName(), c.args[0])
	}
}

func ready(c call) {
	const status = `status: {phase: Running, podIP: %s, podIPs: [{ip: %[1]s}],
		conditions: [{type: Ready, status: "True"}]}`
	for _, pod := range c.targets() {
		c.addresses++
		c.send(pod.GetName(), fmt.Sprintf(status, fmt.Sprint("192.0.2.", c.addresses)))
	}
}

func remove(c call) {
	options := metav1.NewDeleteOptions(0) // no kubelet would confirm a graceful deletion
	if policy := metav1.DeletionPropagation(c.args[0]); policy != "" {
		options.PropagationPolicy = &policy
	}
	for _, obj := range c.targets() {
		c.Check(c.api(c.resource).Delete(c.ctx, obj.GetName(), *options))
	}
}

func await(c call) {
	path := jsonpath.New("await").AllowMissingKeys(true)
	c.Check(path.Parse(c.args[0]))
	want, err := regexp.Compile("^(?:" + c.args[1] + ")$")
	c.Check(err)
	c.Check(eventually(func() error {
		objs, err := c.find(c.resource, c.name)
		if err != nil {
			return err
		}
		var values []string
		for _, obj := range objs {
			var value strings.Builder
			if err := path.Execute(&value, obj.Object); err != nil {
				return err
			}
			values = append(values, value.String())
		}
		slices.Sort(values)
		if got := strings.TrimSpace(strings.Join(values, " ")); !want.MatchString(got) {
			return fmt.Errorf("got %q, want %q", got, c.args[1])
		}
		return nil
	}))
}
