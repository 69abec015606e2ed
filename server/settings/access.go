package settings

import (
	"slices"

	"kuberow/api/auth"
)

const admissionFileFlag = "admission-control-config-file"

// restrictAnonymous applies kube-apiserver's rule: AlwaysAllow would give everything to a client without credentials.
// The result is not remembered, so anonymous requests return with another authorizer.
func (s *Settings) restrictAnonymous() {
	if s.AnonymousAuth && slices.Contains(s.AuthorizationMode, auth.ModeAlwaysAllow) {
		s.AnonymousAuth = false
		s.warn("anonymous requests are rejected, because --authorization-mode includes AlwaysAllow")
	}
}

// completeAdmission rejects a start without the remembered configuration, which would admit what the cluster forbids.
func (s *Settings) completeAdmission() error {
	missing := s.Memory.Missing[admissionFileFlag]
	switch {
	case missing == nil:
		return nil
	case !s.Mode.Writable(): // nothing is admitted, and some plugins cannot start without the file
		s.EnableAdmissionPlugins = nil
		return nil
	}
	forget := "--" + admissionFileFlag + "=''"
	if len(s.EnableAdmissionPlugins) > 0 {
		forget += " (and --" + enablePluginsFlag + " without the plugins that need the file)"
	}
	return WrongFlag("cannot read the remembered %v; put the file back, pass its new path, or forget it with %s",
		missing, forget)
}
