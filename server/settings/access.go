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

// completeAdmission deals with the plugins that have no defaults, while their remembered file is missing.
func (s *Settings) completeAdmission() error {
	missing := s.Memory.Missing[admissionFileFlag]
	if missing == nil {
		return nil
	}
	if s.enablesPlugin("ImagePolicyWebhook") { // without it, every image would be admitted
		return WrongFlag("ImagePolicyWebhook needs a remembered file that cannot be read: %v; put the file back, "+
			"pass its new path, or pass --%s=ImagePolicyWebhook", missing, disablePluginsFlag)
	}
	if s.enablesPlugin("EventRateLimit") {
		s.DisableAdmissionPlugins = slices.Concat(s.DisableAdmissionPlugins, []string{"EventRateLimit"})
		s.warn("EventRateLimit is off for this start, because it has no default limits")
	}
	return nil
}

func (s *Settings) enablesPlugin(name string) bool {
	return slices.Contains(s.EnableAdmissionPlugins, name) && !slices.Contains(s.DisableAdmissionPlugins, name)
}
