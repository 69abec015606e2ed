package settings

import (
	"cmp"
	"net"
	"slices"
)

// Resolve returns the settings of one start, or a *FlagError. It changes none of its arguments.
func Resolve(flags Flags, stored Stored, host Host) (*Settings, error) {
	if err := flags.Validate(); err != nil {
		return nil, err
	}
	s := &Settings{Flags: flags, Stored: stored}
	s.Mode = s.chooseMode()
	if err := cmp.Or(s.checkKeptFeatures(), s.checkNodeFlags(), s.checkConflicts(), s.checkSeparateNodes()); err != nil {
		return nil, err
	}
	s.SystemPods = s.SystemPods || stored.HasSystemPods()
	s.Runtime, s.Reason = s.chooseRuntime()
	if err := s.recall(host); err != nil {
		return nil, err
	}
	if err := s.complete(host); err != nil {
		return nil, err
	}
	if s.Runtime != None {
		s.warnOfSmallPodRange()
	}
	if s.Runtime == Auto {
		return s, s.validateControllers(Auto)
	}
	return s.On(s.Runtime, s.Reason)
}

// On returns the settings of the same cluster on a runtime. Outside Resolve, it is for a Runtime of Auto.
func (s *Settings) On(runtime Runtime, reason string) (*Settings, error) {
	next := *s
	next.Runtime = runtime
	next.Reason = reason
	if runtime == Simulated && s.Mode.Live() { // deterministic rows must not depend on the host
		next.advertiseBindAddress()
	}
	if runtime == Simulated {
		next.widenPodRange()
	}
	return &next, next.validateControllers(runtime)
}

func (s *Settings) chooseMode() Mode {
	self, _ := s.Stored.Self()
	switch {
	case s.isImport():
		return Imported
	case s.Historical:
		return Historical
	case s.Deterministic != "":
		return Deterministic
	case s.ListenPeerURL != "" || self.PeerURL != "":
		return Replicated
	}
	return Single
}

func (s *Settings) isImport() bool { return s.HasImportedObjects() && !s.Stored.Forked }

// hasRealNodes is true from the start that asks for real nodes. checkKeptFeatures rejects a change.
func (s *Settings) hasRealNodes() bool {
	return s.ContainerRuntime == None || s.Stored.Runtime.Name == None
}

// chooseRuntime applies --container-runtime, and otherwise keeps the cluster's runtime.
func (s *Settings) chooseRuntime() (_ Runtime, reason string) {
	const toDocker = "; --container-runtime=docker runs real containers"
	switch last := s.Stored.Runtime.Name; {
	case !s.Mode.Writable():
		return Simulated, ""
	case s.hasRealNodes():
		return None, ""
	case s.Mode == Deterministic:
		return Simulated, "and the same for the same seed"
	case s.HasImportedObjects():
		return Simulated, "as this is a fork of " + s.describeSource()
	case s.SystemPods:
		return Simulated, "with system pods"
	case s.SeparateNodes:
		return Docker, ""
	case s.usesTestDefault("container-runtime") && s.ContainerRuntime == Auto:
		return Simulated, "which is the default for tests" + toDocker
	case s.ContainerRuntime == Simulated:
		return Simulated, "as --container-runtime says"
	case s.ContainerRuntime == Docker || last == Docker:
		return Docker, ""
	case s.Stored.Forked: // there may be many forks of a large cluster
		return Simulated, "as this is a fork" + toDocker
	case last == Simulated:
		return Simulated, "as before" + toDocker
	}
	return Auto, ""
}

// usesTestDefault reports whether --ephemeral replaces the default of a flag.
func (s *Settings) usesTestDefault(flag string) bool {
	return s.Ephemeral && s.CommandLine && !s.given(flag)
}

// complete derives the remaining settings from the flags, which now include the remembered ones.
func (s *Settings) complete(host Host) (err error) {
	if s.EncryptionConfigReload && s.EncryptionConfigFile == "" {
		return WrongFlag("--encryption-provider-config-automatic-reload requires --encryption-provider-config")
	}
	if err := s.completeNodeNames(); err != nil {
		return err
	}
	if s.NodePorts, err = s.parseNodePorts(); err != nil {
		return err
	}
	if s.Capacities, err = s.parseCapacities(); err != nil {
		return err
	}
	if isCleared(s.Keys.Accounts) {
		s.Keys.Accounts = nil
	}
	if err := s.completeAdmission(); err != nil {
		return err
	}
	s.restrictAnonymous()
	s.AddOns = s.SystemPods && s.hasAddOns()
	s.completeEphemeral()
	s.completeRanges()
	s.keepServiceRange()
	if err := s.completeSeparateNodes(); err != nil {
		return err
	}
	s.restrictForeignObjects()
	realNodes := s.Runtime == None
	if realNodes {
		if err := s.completeRealNodes(host); err != nil {
			return err
		}
	}
	s.ClientHost = s.chooseClientHost(host)
	s.Hints = !s.NoHints && !realNodes
	s.OfferSystemPods = s.CommandLine && s.Mode.Live() && !s.SystemPods && !s.HasImportedObjects()
	s.ClockMoves = !realNodes // real nodes would get certificates and tokens from the future
	return nil
}

// hasAddOns is decided at the first start with system pods. Seeds, recordings and exercises depend on the exact pods
// and revisions of a cluster, so they get the add-ons only with an option that is as new as those.
func (s *Settings) hasAddOns() bool {
	if s.Stored.HasSystemPods() {
		return s.Stored.has(AddOnsSetting)
	}
	return s.AddOns || len(s.NodeNames) > 0 || s.CommandLine && s.Mode != Deterministic
}

// completeEphemeral gives a test cluster a free port, and no fsync.
func (s *Settings) completeEphemeral() {
	s.UnsafeNoFsync = s.UnsafeNoFsync || s.Ephemeral
	if s.usesTestDefault("secure-port") {
		s.SecurePort = 0
	}
	if s.usesTestDefault("container-runtime") && s.ContainerRuntime == Auto && !s.SeparateNodes {
		s.ContainerRuntime = Simulated
	}
}

// restrictForeignObjects keeps the server from acting on objects that someone else wrote. A read can reach a
// conversion webhook, and even a rejected write passes admission first.
func (s *Settings) restrictForeignObjects() {
	untrusted := s.Mode == Historical && s.Stored.has(UntrustedSetting)
	s.Webhooks = !untrusted && !s.HasImportedObjects()
	if !s.Webhooks {
		s.DisableAdmissionPlugins = slices.Concat(s.DisableAdmissionPlugins,
			[]string{"MutatingAdmissionWebhook", "ValidatingAdmissionWebhook"})
	}
	if s.HasImportedObjects() {
		s.PriorityAndFairness = false // the source's FlowSchemas may be missing
		// Simulated usage would scale every workload down. An earlier item that names the autoscaler takes precedence.
		s.Controllers = slices.Concat(s.Controllers, []string{"-horizontal-pod-autoscaler-controller"})
	}
}

func (s *Settings) chooseClientHost(host Host) string {
	if !net.ParseIP(s.BindAddress).IsUnspecified() {
		return s.BindAddress
	}
	addr := s.Address(s.SecurePort).Addr()
	if s.Runtime == None && host.HasAddress(addr) { // kubeadm token create prints this address
		return addr.String()
	}
	return "127.0.0.1"
}
