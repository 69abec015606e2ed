package server

import "kuberow/api/oldest"

// checkVersions starts the checks of --oldest-version, if it is given. tooNew may be nil.
func (a *apiServer) checkVersions(tooNew func(oldest.Finding)) error {
	if a.config.OldestVersion == "" {
		return nil
	}
	version, err := oldest.Parse(a.config.OldestVersion)
	if err != nil {
		return err
	}
	a.versions = oldest.NewChecker(version, func(f oldest.Finding) {
		a.log.Warn("a client uses what Kubernetes "+version.String()+" lacks or disables", "finding", f.String())
		if tooNew != nil {
			tooNew(f)
		}
	})
	a.traffic.Intercept = a.versions.Intercept(a.traffic.Intercept)
	return nil
}
