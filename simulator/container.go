package simulator

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"kuberow/controllers/kubelet"
	"kuberow/internal/model/podspec"
	"kuberow/simulator/internal/images"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

// container is one attempt of a container.
type container struct {
	kubelet.Container
	pod   *pod
	image images.Image
	log   *containerLog // nil once it is stored

	declaredEnv map[string]string // for the ports of a description

	processes *kernel.Container // nil unless the container is running
	private   []*vfs.Volume     // released when the container exits
	input     *input            // nil without stdin and tty
	planned   *plannedExit
	skipsTo   time.Time // its script is suspended until then, unless the clock jump is canceled

	trivial   bool // see isTrivial
	pinned    bool // the container outlives its command
	replaced  bool // a placeholder runs instead of its command, and its probes pass
	attached  bool // a client has connected to its stdin
	suspended bool // it was restored without its inputs; see suspend
	signaled  bool // its command is handling the stop signal

	actions   []*action // in progress
	hideLog   func()    // from its node's files
	stopWatch func()    // of its files, for resting probes
	reported  []string  // messages of its NotSimulated events
	assumed   string    // what fallBack gave up on
	missing   []string  // see watchMissingFiles
	usage     usageHistory
	keeper    memoryKeeper

	namedPorts []uint16 // only for a described image; see namedPorts

	stoppedAtSetting bool // its command ended at a setting of a modelled server
}

// plannedExit is an exit that does not depend on the container's command.
type plannedExit struct {
	at     time.Time
	code   int
	reason string

	relative bool // to the container's run, so that a pause postpones it
}

func (c *container) running() bool { return c.State == kubelet.StateRunning }

func (c *container) now() time.Time { return c.pod.runtime.kernel.Now() }

// spec looks the container up in the current pod, so that older versions of the pod can be freed.
func (c *container) spec() *corev1.Container {
	pod := &c.pod.spec.Spec
	for _, list := range [][]corev1.Container{pod.Containers, pod.InitContainers} {
		for i := range list {
			if list[i].Name == c.Name {
				return &list[i]
			}
		}
	}
	for i := range pod.EphemeralContainers {
		if e := &pod.EphemeralContainers[i]; e.Name == c.Name {
			return (*corev1.Container)(&e.EphemeralContainerCommon)
		}
	}
	return &corev1.Container{Name: c.Name, Image: c.Image}
}

// StartContainer starts a container and runs its command until it waits or exits.
func (r *Runtime) StartContainer(ctx context.Context, config kubelet.ContainerConfig) (id string, err error) {
	role, err := r.roleOf(ctx, config.Pod)
	if err != nil {
		return "", err
	}
	start := func(p *pod) {
		p.role = role
		id, err = p.startContainer(config)
	}
	if !r.withPod(config.Pod.UID, start) {
		return "", fmt.Errorf("start container %s: pod has no sandbox", config.Container.Name)
	}
	return id, err
}

func (p *pod) startContainer(config kubelet.ContainerConfig) (string, error) {
	spec := config.Container
	now := p.runtime.kernel.Now()
	p.spec = config.Pod
	c := p.addContainer(kubelet.Container{
		ID: containerID(p.spec.UID, spec.Name, config.Attempt), Name: spec.Name, Attempt: config.Attempt,
		Image: spec.Image, ImageID: Name + "://" + spec.Image,
		State: kubelet.StateRunning, Created: now, Started: now, SpecHash: config.SpecHash,
	})
	if err := c.checkNonRoot(); err != nil && !p.runtime.config.KeepReady {
		c.remove()
		return "", &kubelet.ConfigError{Err: err}
	}
	if err := c.run(config); err != nil {
		return c.ID, &kubelet.StartError{ID: c.ID, Err: err}
	}
	return c.ID, nil
}

func (p *pod) addContainer(status kubelet.Container) *container {
	c := &container{Container: status, pod: p, image: p.runtime.lookupImage(p.spec, status.Image)}
	if c.running() {
		c.log = &containerLog{budget: &p.runtime.logs}
		c.planExit()
	}
	p.containers = append(p.containers, c)
	p.runtime.containers[c.ID] = c
	c.showLog()
	return c
}

func containerID(uid types.UID, name string, attempt int) string {
	sum := sha256.Sum256([]byte(string(uid) + "/" + name + "/" + strconv.Itoa(attempt)))
	return Name + "://" + hex.EncodeToString(sum[:])
}

// Signal sends a container its stop signal if its command handles that, and reports whether it is still running.
// Other commands need no grace period.
func (r *Runtime) Signal(id string) (stopping bool) {
	r.withContainer(id, func(c *container) {
		if c.processes == nil || c.suspended || c.NotSimulated != "" {
			return
		}
		if main, signal := c.processes.Main(), c.stopSignal(); !c.signaled && main.Handles(signal) {
			c.signaled = !c.pinned
			main.Signal(signal)
			r.kernel.Run()
		}
		stopping = c.signaled && c.running()
	})
	return stopping
}

func (c *container) stopSignal() kernel.Signal {
	if l := c.spec().Lifecycle; l != nil && l.StopSignal != nil {
		return kernel.Signal(podspec.SignalNumber(*l.StopSignal))
	}
	return cmp.Or(c.image.StopSignal, kernel.SIGTERM)
}

// StopContainer ends a container now. The exit code is 0, or 137 if the container counts as killed.
func (r *Runtime) StopContainer(_ context.Context, id string, grace time.Duration) error {
	r.withContainer(id, func(c *container) {
		code := 0
		if c.signaled || c.stopIsFailure() || r.StopDelay(c.pod.spec, c.Name) > grace {
			code = kernel.SIGKILL.Status()
		}
		c.exit(c.now(), code, "")
	})
	return nil
}

// stopIsFailure reports whether code 0 would pass an interrupted command off as a success, as after a failed probe or
// a deadline, or hide that it ignores its stop signal.
func (c *container) stopIsFailure() bool {
	pod := c.pod.spec
	sidecar := ptr.Deref(c.spec().RestartPolicy, "") == corev1.ContainerRestartPolicyAlways
	deletedServer := pod.DeletionTimestamp != nil && pod.Spec.RestartPolicy == corev1.RestartPolicyAlways
	routine := sidecar || deletedServer && !c.modelsSignals()
	once, _ := c.runsOnce()
	switch {
	case c.suspended || c.NotSimulated != "":
		return true
	case routine:
		return false
	}
	return once || !c.pinned && !c.pod.runtime.config.KeepReady
}

// modelsSignals is false for stand-ins and system pods, whose real programs may handle a signal that they ignore here.
func (c *container) modelsSignals() bool {
	isSystem := c.pod.runtime.plane != nil && c.pod.spec.Namespace == metav1.NamespaceSystem
	return !c.replaced && !c.isDescribed() && !isSystem
}

// exit records the end of a running container and kills its remaining processes.
func (c *container) exit(at time.Time, code int, reason string) {
	if !c.running() {
		return
	}
	c.State = kubelet.StateExited
	c.NotSimulated = ""
	c.Finished = at
	c.ExitCode = int32(code)
	c.Reason = cmp.Or(reason, "Error")
	if code == 0 && reason == "" {
		c.Reason = "Completed"
	}
	if c.processes != nil && c.Message == "" {
		c.Message = c.terminationMessage()
	}
	c.releaseProcesses(code)
	if c.pinned {
		c.log.note(at, fmt.Sprintf("simulated: ended with status %d (%s)", code, c.Reason))
	}
	c.log.close()
	c.storeResults()
	c.pod.markChanged()
}

// releaseProcesses kills the container's processes and frees its own files.
func (c *container) releaseProcesses(code int) {
	if c.processes != nil {
		c.processes.Kill(kernel.Exit{Code: code})
	}
	if c.stopWatch != nil {
		c.stopWatch()
	}
	for _, v := range c.private {
		v.Release()
	}
	c.processes = nil
	c.private = nil
	delete(c.pod.scratch, c.ID)
	c.stopWatch = nil
}

// The limits of a termination message, as upstream.
const (
	maxMessageBytes    = 4096
	maxMessageLogBytes = 2048
	maxMessageLogLines = 80
)

func (c *container) terminationMessage() string {
	spec := c.spec()
	data, _ := c.processes.FS.As(vfs.User{}).ReadFile(spec.TerminationMessagePath) // no file means no message
	limit := maxMessageBytes
	fallback := spec.TerminationMessagePolicy == corev1.TerminationMessageFallbackToLogsOnError
	if len(data) == 0 && c.ExitCode != 0 && fallback {
		if c.pod.confidential() {
			return logNotStored
		}
		data = c.log.lastLines(maxMessageLogLines)
		limit = maxMessageLogBytes
	}
	// Invalid UTF-8 would change when stored, and the kubelet would rewrite the status forever.
	return strings.ToValidUTF8(string(data[max(0, len(data)-limit):]), "\uFFFD")
}

// RemoveContainer forgets a container.
func (r *Runtime) RemoveContainer(_ context.Context, id string) error {
	r.withContainer(id, func(c *container) {
		c.exit(c.now(), kernel.SIGKILL.Status(), "")
		c.remove()
	})
	return nil
}

func (c *container) remove() {
	c.pod.containers = slices.DeleteFunc(c.pod.containers, func(other *container) bool { return other == c })
	delete(c.pod.runtime.containers, c.ID)
	if c.hideLog != nil {
		c.hideLog()
	}
}
