package pods

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/podsupport"
	"kuberow/docker/dockerhost"
)

// lacks returns the message with which the nodes report that their engine lacks an ability, or "" if it has it.
func (c *cluster) lacks(ability string) (string, error) {
	if !slices.Contains(podsupport.Abilities, podsupport.Ability(ability)) {
		return "", fmt.Errorf("unknown ability %q; use one of %s", ability, podsupport.Abilities)
	}
	missing, err := c.missing()
	return missing[ability], err
}

// readMissing waits until a node knows all of its engine's abilities, and returns the messages of the missing ones.
func (c *cluster) readMissing() (missing map[string]string, err error) {
	poll(func() bool {
		missing, err = c.readConditions()
		return err == nil
	})
	return missing, err
}

func (c *cluster) readConditions() (map[string]string, error) {
	env := map[string]string{"HOME": c.bin, "KUBECONFIG": filepath.Join(c.data, "kubeconfig")}
	out, err := kubectl(func(name string) string { return env[name] }, "get", "--raw=/api/v1/nodes/node-1").Output()
	if err != nil {
		return nil, fmt.Errorf("get a node: %w", err)
	}
	var node corev1.Node
	if err := json.Unmarshal(out, &node); err != nil {
		return nil, err
	}
	missing := map[string]string{}
	ready := false
	for _, condition := range node.Status.Conditions {
		ability, isAbility := strings.CutPrefix(string(condition.Type), podsupport.ConditionPrefix)
		switch {
		case condition.Type == corev1.NodeReady:
			ready = condition.Status == corev1.ConditionTrue
		case isAbility && condition.Status == corev1.ConditionUnknown:
			return nil, fmt.Errorf("the ability %s is still unknown: %s", ability, condition.Message)
		case isAbility && condition.Status == corev1.ConditionFalse:
			missing[ability] = condition.Message
		}
	}
	if !ready {
		return nil, fmt.Errorf("the node is not ready: %v", node.Status.Conditions)
	}
	return missing, nil
}

// condition evaluates [docker], [separate], [stock], [podman] and [ability:NAME] in scripts.
func (c *cluster) condition(name string) (bool, error) {
	switch name {
	case "docker":
		return c.docker, nil
	case "separate":
		return c.separate, nil
	case "stock":
		return c.stock, nil
	case "podman":
		if !c.docker {
			return false, nil
		}
		return engineIsPodman()
	}
	ability, isAbility := strings.CutPrefix(name, "ability:")
	if !isAbility {
		return false, fmt.Errorf("unknown condition %q", name)
	}
	message, err := c.lacks(ability)
	return message == "", err
}

func engineIsPodman() (bool, error) {
	engine, err := dockerhost.Connect(context.Background())
	if err != nil {
		return false, err
	}
	return strings.HasPrefix(engine.Product, "Podman"), engine.Close()
}

// cmdNeeds skips the script if the engine lacks an ability. The reason is the message that users see on their nodes.
func cmdNeeds(ts *testscript.TestScript, args []string) {
	for _, ability := range args {
		message, err := ts.Value("cluster").(*cluster).lacks(ability)
		ts.Check(err)
		if message != "" {
			ts.Value("test").(testscript.T).Skip(message)
		}
	}
}
