package docker

import (
	"io"
	"net/http"
	"path"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

func TestMissingSecurity(t *testing.T) {
	const profile = `appArmorProfile: {type: Localhost, localhostProfile: deny}`
	for _, c := range []struct{ context, created, want string }{
		{profile, ``, "appArmorProfile"},
		{profile, `"SecurityOpt": ["apparmor=deny"]`, ""},
		{`appArmorProfile: {type: Unconfined}`, ``, ""},
		{profile + `, seLinuxOptions: {type: t}`, ``, "appArmorProfile seLinuxOptions"},
		{`seLinuxOptions: {type: t, level: s0}`, `"SecurityOpt": ["label=type:t,label=level:s0"]`, ""},
		{`capabilities: {add: [KILL], drop: [KILL]}`, `"CapAdd": ["KILL"], "CapDrop": ["KILL"]`, "capabilities"},
		{`capabilities: {add: [KILL], drop: [ALL]}`, `"CapAdd": ["CAP_KILL"], "CapDrop": ["ALL"]`, ""},
		{`capabilities: {add: [ALL]}`, `"CapAdd": ["CAP_SYS_TIME"]`, ""},
	} {
		r := stubEngine(t, func(w http.ResponseWriter, req *http.Request) {
			response := `{"SecurityOptions": ["name=apparmor", "name=selinux"]}`
			if path.Base(req.URL.Path) == "json" {
				response = `{"HostConfig": {` + c.created + `}}`
			}
			_, _ = io.WriteString(w, response) // the client reports a failure
		})
		p := pod("")
		noError(t, yaml.UnmarshalStrict([]byte("{"+c.context+"}"), &p.Spec.Containers[0].SecurityContext))
		got, err := r.MissingSecurity(t.Context(), "docker://c", p, &p.Spec.Containers[0])
		if err != nil || strings.Join(got, " ") != c.want {
			t.Errorf("%s, created with {%s}: got %q, %v; want %q", c.context, c.created, got, err, c.want)
		}
	}
}
