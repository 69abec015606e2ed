package simulator

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"kuberow/controllers/kubelet"
	"kuberow/internal/model/addons"
	"kuberow/internal/model/imagemodel"
	"kuberow/simulator/internal/images"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/machine"
	"kuberow/simulator/internal/servers"
)

// commandLine combines the container's command and arguments with the image's, as Kubernetes does.
func (c *container) commandLine(config kubelet.ContainerConfig) []string {
	argsAreCommand := c.trivial && len(config.Args) > 0 && c.pod.runtime.config.KeepReady
	switch {
	case len(config.Command) > 0 || argsAreCommand:
		return slices.Concat(config.Command, config.Args)
	case len(config.Args) > 0:
		return slices.Concat(c.image.Entrypoint, config.Args)
	}
	return slices.Concat(c.image.Entrypoint, c.image.Cmd)
}

// entrypointArgument returns the first argument that the container passes to an unknown entrypoint, or "".
func (c *container) entrypointArgument() string {
	spec := c.spec()
	if c.image.Known || len(spec.Command) > 0 || len(spec.Args) == 0 {
		return ""
	}
	return spec.Args[0]
}

// mayRunSubcommand reports whether the first argument, such as sync or test, may mean something else to the entrypoint.
func (c *container) mayRunSubcommand() bool {
	argument := c.entrypointArgument()
	return argument != "" && !isShell(argument)
}

// isDescribed reports whether the container starts with the server that a description states. Otherwise its command runs,
// and the server takes over when that reaches a program of the image, which the simulator cannot run.
func (c *container) isDescribed() bool {
	return c.image.Description != nil && len(c.spec().Command)+len(c.spec().Args) == 0
}

// run creates the container's files and starts its command. After an error, the container has exited.
func (c *container) run(config kubelet.ContainerConfig) error {
	r := c.pod.runtime
	c.declaredEnv = config.DeclaredEnv
	if d := c.image.Description; d != nil && d.Varies() {
		c.image.Description = c.ownDescription()
	}
	if c.trivial = isTrivial(config); r.config.KeepReady && !c.trivial && !c.hasUnknownResult() && !c.isTest() {
		c.pin(c.Started)
	}
	c.create(config)
	if c.NotSimulated != "" { // it was restored, and still waits
		c.standIn()
		return nil
	}
	if err := c.processes.FS.MountError; err != nil && !r.config.KeepReady && !r.reports.resuming {
		return c.startFailed(err)
	}
	if c.pod.spec.Spec.HostPID && c.pod.machine() == nil {
		c.notSimulated("the node's operating system", "hostPID shows no other processes, and hostPath no system files")
	}
	if c.failsAsDatabase(config) {
		return nil
	}
	if addon := addons.Of(c.Image); addon != "" && !c.trivial {
		c.substitute(addon)
		return nil
	}
	commandUnknown := !c.image.Known && !c.isDescribed() && len(config.Command)+len(config.Args) == 0
	if commandUnknown || c.isDescribedTask() || c.isAssumedToWork() {
		c.log.note(c.Started, fmt.Sprintf("simulated: container %s of pod %s/%s, image %s: "+
			"nothing runs, this line is all there is", c.Name, c.pod.spec.Namespace, c.pod.spec.Name, c.Image))
		c.fallBack("the image " + c.Image)
		return nil
	}
	command := c.loggedCommand(c.commandLine(config))
	command.OnExit = c.commandExited
	if c.isDescribed() {
		command = c.describedCommand()
	}
	// A flag cannot be a program, and a subcommand gives no verdict.
	if strings.HasPrefix(c.entrypointArgument(), "-") || c.mayRunSubcommand() && c.rejectsGuess() {
		command.Program = func(p *kernel.Process) int { return p.NotSimulated("the image %s", c.Image) }
	}
	if spec := config.Container; spec.Stdin || spec.TTY {
		c.input = newInput(r.kernel, &command, spec.TTY)
	}
	_, err := c.processes.Start(command)
	if err != nil && len(config.Command) > 0 && c.isMadeUp(config.Command[0]) { // the real /srv may be a program
		c.fallBack("the program " + config.Command[0])
		return nil
	}
	if err != nil && c.trivial && r.config.KeepReady { // in this mode, such a command works in any image
		c.image = images.Lookup("")
		c.create(config)
		_, err = c.processes.Start(command)
	}
	if err != nil {
		return c.startFailed(err)
	}
	return nil
}

func (c *container) describedCommand() kernel.Command {
	c.guessed(imagemodel.Guess{Kind: imagemodel.DescribedProgram}, "")
	command := c.loggedCommand([]string{"server"})
	command.Program = servers.Described(c.image.Description)
	command.OnExit = c.unlessRetired(c.commandExited)
	return command
}

// startDescribed starts the described server in place of a stand-in.
func (c *container) startDescribed() {
	c.replaced = false
	c.assumed = ""
	if _, err := c.processes.Start(c.describedCommand()); err != nil {
		_ = c.startFailed(err) // the container's status shows the error
	}
}

// unlessRetired ignores the exit of a stand-in that another one has replaced.
func (c *container) unlessRetired(exited func(kernel.Exit)) func(kernel.Exit) {
	own := c.processes
	return func(e kernel.Exit) {
		if c.processes == own {
			exited(e)
		}
	}
}

// failsAsDatabase starts a command that fails if the container is a database without its required variables. One that
// was running before the server restarted keeps running.
func (c *container) failsAsDatabase(config kubelet.ContainerConfig) bool {
	if r := c.pod.runtime; c.pinned || r.config.KeepReady || r.reports.resuming {
		return false
	}
	command := c.loggedCommand([]string{"docker-entrypoint.sh"})
	command.Program = images.StartDatabase(c.Image, config.Command, config.Args, c.processes)
	command.OnExit = c.commandExited
	if command.Program == nil {
		return false
	}
	_, err := c.processes.Start(command)
	return err == nil
}

func (c *container) startFailed(err error) error {
	err = fmt.Errorf("unable to start container process: %w", err)
	if c.pinned {
		c.log.note(c.now(), "kuberow: "+err.Error())
		c.standIn()
		return nil
	}
	if c.hasUnknownResult() || c.pod.skippedInit { // it did start, perhaps from a volume that is empty here
		c.fallBack("the container's program")
		return nil
	}
	c.Message = err.Error()
	c.exit(c.now(), 128, "StartError")
	return err
}

func (c *container) create(config kubelet.ContainerConfig) {
	r := c.pod.runtime
	if c.image.Description != nil {
		c.namedPorts = namedPorts(config)
	}
	user, home := c.user()
	dir := cmp.Or(config.Container.WorkingDir, c.image.Dir, "/")
	c.processes = r.kernel.NewContainer(kernel.ContainerConfig{
		ID: c.ID, Hostname: c.pod.hostname(), FS: c.mount(config, user, dir), Env: c.environment(config, home), Dir: dir,
		Programs: c.programs(config.Mounts), UnknownImage: !c.image.Known, Guessed: c.guessedSettings(config),
		MemoryLimit: config.Container.Resources.Limits.Memory().Value(),
		SharePIDs:   c.pod.pidNamespace(config.Target), Network: c.pod.host, OnSkip: c.skipped, OnGuess: c.guessed,
	})
	c.keeper = memoryKeeper{container: c}
	c.processes.Keeper = &c.keeper
	c.watchMissingFiles()
	if r.config.AssumeDownload != nil && !isMain(c.pod.spec, c.Name) {
		c.processes.AssumeDownload = c.assumeDownload
	}
}

func (c *container) assumeDownload(host string) bool {
	if once, _ := c.runsOnce(); !once || !c.pod.runtime.config.AssumeDownload(host) {
		return false
	}
	c.notSimulated("the download from "+host, "the container receives a placeholder")
	c.guessed(c.guessOfFiles("the download from "+host), "")
	return true
}

// pidNamespace returns the container whose processes a new one can see, or nil.
func (p *pod) pidNamespace(target string) *kernel.Container {
	if p.sharesNodePIDs() {
		return p.machine().Init
	}
	if !ptr.Deref(p.spec.Spec.ShareProcessNamespace, false) {
		if c := p.runtime.containers[target]; c != nil {
			return c.processes
		}
		return nil
	}
	if p.pause == nil {
		p.pause = p.runtime.kernel.NewContainer(kernel.ContainerConfig{FS: p.pauseFiles()})
		idle := func(p *kernel.Process) int { return p.Linger(kernel.Forever) }
		// This fails only at the cluster's process limit, which the container's own start then reports.
		_, _ = p.pause.Start(kernel.Command{Args: []string{"/pause"}, Program: idle})
	}
	return p.pause
}

func (c *container) loggedCommand(args []string) kernel.Command {
	k := c.pod.runtime.kernel
	return kernel.Command{Args: args, Stdout: logStream{c.log, k, false}, Stderr: logStream{c.log, k, true}}
}

func (c *container) commandExited(e kernel.Exit) {
	// kubectl run -i waits for the container, so it must not be kept running.
	interactive := c.attached || c.spec().StdinOnce
	c.stoppedAtSetting = e.NotSimulated != nil && e.NotSimulated.IsSetting
	switch {
	case !c.running():
	case c.pinned && (c.planned != nil || !interactive):
		if c.planned == nil || c.planned.code != e.Code {
			c.log.note(c.now(), fmt.Sprintf(
				"kuberow: the command exited with code %d, which an annotation or --pod-simulation=ready overrides", e.Code))
		}
		c.standIn()
	case e.NotSimulated != nil && !interactive && !c.signaled:
		what := e.NotSimulated.What
		if what == "the program "+c.entrypointArgument() { // it may be a subcommand instead
			what = "the image " + c.Image
		}
		mayNotStart := e.NotSimulated.IsSetting && c.image.Description == nil
		if !mayNotStart || !c.exitAsAssumed(imagemodel.GuessedSetting, what) {
			c.fallBack(what)
		}
	case e.Assumed != "" && !interactive && !c.signaled && c.rejectsGuess():
		c.awaitResult(e.Assumed)
	case !interactive && !c.signaled && c.mayRunSubcommand() && !c.isTask() && !c.pod.runtime.config.KeepReady:
		c.fallBack("the image " + c.Image)
	case !interactive && !c.signaled && c.lacksImageFiles() && c.rejectsGuess():
		c.fallBack("the content of the image " + c.Image)
	case e.Code != 0 && !interactive && !c.signaled && c.mayNeedImageFiles(c.log.lastLines(3)):
		c.fallBack("the content of the image " + c.Image)
	case e.Code != 0 && !interactive && !c.signaled && c.pod.skippedInit:
		c.fallBack("the work of its init containers")
	default:
		c.Message = e.Message
		c.pinned = false
		c.exit(c.now(), e.Code, e.Reason)
	}
}

// mayNeedImageFiles reports whether a command may have failed only because the files of its image are unknown.
func (c *container) mayNeedImageFiles(output []byte) bool {
	return !c.image.Known &&
		(bytes.Contains(output, []byte("No such file")) || bytes.Contains(output, []byte("nonexistent directory")))
}

// fallBack gives up on the container's command, and says so in an event.
func (c *container) fallBack(what string) {
	c.assumed = what
	c.guessedWork(what)
	if c.exitAsDescribed(what) {
		return
	}
	if c.rejectsGuess() {
		c.awaitResult(what)
		return
	}
	if c.mayComplete() && c.exitAsAssumed(imagemodel.GuessedEnd, what) {
		return
	}
	if c.isTest() && !c.pinned {
		c.skipTest(what)
	}
	switch once, _ := c.runsOnce(); {
	case c.pinned:
		c.notSimulated(what, "the container passes its probes and exits as its annotations specify")
	case c.hasUnknownResult():
		if !c.pod.runtime.config.Imported { // an import's pods keep their status anyway
			c.warnNotSimulated(what, "another runtime started the container, so it keeps running and has no result")
		}
	case !once && c.image.Description != nil:
		c.notSimulated(what, "the command is assumed to start the described server, which "+c.image.Description.Listens())
		c.standIn() // unpinned, so its probes can fail
		return
	case !once:
		c.notSimulated(what, "the container keeps running and passes its probes")
	case !c.pod.runtime.config.KeepReady: // Config.AssumeSuccess has accepted it
		c.warnNotSimulated(what, "the container is assumed to succeed")
	}
	c.pin(c.now())
	if c.planned != nil {
		c.pod.markChanged()
	}
	c.standIn()
}

// substitute is fallBack for an add-on whose work a built-in feature does.
func (c *container) substitute(addon addons.Addon) {
	c.log.note(c.Started, "kuberow: "+string(addon))
	if !c.pod.runtime.reports.resuming {
		c.event(corev1.EventTypeNormal, addons.Reason, string(addon))
	}
	c.pin(c.now())
	c.standIn()
}

// standIn replaces the container's processes with a server that answers on its ports. Its files stay.
func (c *container) standIn() {
	c.replaced = true
	c.reportStandIn("container")
	if c.processes.Main() != nil {
		c.renewProcesses()
	}
	command := c.loggedCommand([]string{"simulated"})
	command.Program = c.placeholder()
	command.OnExit = c.unlessRetired(func(e kernel.Exit) { c.exit(c.now(), e.Code, e.Reason) })
	if c.NotSimulated != "" { // a placeholder would exit with 0 on a signal
		command.Program = machine.Idle
	}
	if _, err := c.processes.Start(command); err != nil {
		c.Message = err.Error()
		c.exit(c.now(), 128, "StartError")
	}
}

// renewProcesses lets the container start another main process, on the same files.
func (c *container) renewProcesses() {
	config := c.processes.ContainerConfig
	config.SharePIDs = c.pod.pause
	c.processes = c.pod.runtime.kernel.NewContainer(config)
	c.usage = usageHistory{}
}

// maxReported limits the NotSimulated events of one container.
const maxReported = 8

// notSimulated reports an assumed result once. KeepReady asks for such results, so it needs no event.
func (c *container) notSimulated(what, outcome string) {
	if r := c.pod.runtime; !r.config.KeepReady && !r.reports.resuming {
		c.warnNotSimulated(what, outcome)
	}
}

func notSimulatedMessage(what, outcome string) string {
	if rest, ok := strings.CutPrefix(what, "the "); ok {
		what = "The " + rest
	}
	return what + " is not simulated: " + outcome
}

func (c *container) warnNotSimulated(what, outcome string) {
	message := notSimulatedMessage(what, outcome)
	if len(c.reported) < maxReported && !slices.Contains(c.reported, message) {
		c.reported = append(c.reported, message)
		c.event(corev1.EventTypeWarning, "NotSimulated", message)
	}
}
