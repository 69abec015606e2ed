package hub

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"kuberow/walkthrough/classroom/hub/internal/problem"
	"kuberow/walkthrough/classroom/hub/internal/signin"
	"kuberow/walkthrough/classroom/hub/workspace"
)

// The application tab is the one place where the hub serves a container's HTML. The page may be hostile, so:
//
//   - A sandbox gives it an origin of its own. It cannot read the hub's pages, cookies or storage.
//   - It can load from, and post to, only its own prefix.
//   - The token in its address, which it can read, opens nothing else.
//   - No header passes in either direction, except the content type and a redirect within the application.

const applicationSandbox = "sandbox allow-scripts allow-forms; frame-ancestors 'self'"

func (s *student) applicationToken() string {
	return fmt.Sprintf("%.16x", sha256.Sum256([]byte("application "+s.rippleToken())))
}

func listApplications(_ http.ResponseWriter, r *http.Request, s *student) (any, error) {
	var menu struct {
		Prefix       string          `json:"prefix"`
		Applications json.RawMessage `json:"applications"`
	}
	list, err := callExercise(r, s, http.MethodGet, "applications", nil)
	if err != nil {
		return nil, err
	}
	menu.Prefix = "app/" + s.applicationToken() + "/"
	err = json.Unmarshal(list, &menu.Applications)
	return menu, err
}

// applicationHandler must accept requests from other origins, because the sandbox is one.
func (h *hub) applicationHandler() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/app/{token}/{target}/", http.MaxBytesHandler(handler(h.serveApplication), maxStudentBytes))
	return mux
}

func (h *hub) serveApplication(w http.ResponseWriter, r *http.Request) (any, error) {
	w.Header().Set("Content-Security-Policy", applicationSandbox)
	token := r.PathValue("token")
	s := h.find(func(s *student) bool { return signin.EqualSecrets(s.applicationToken(), token) })
	done, err := admit(r, s)
	if err != nil {
		return nil, err
	}
	defer done()
	if outsideItsFrame(r) {
		return nil, problem.New(http.StatusForbidden, "an application opens only in the Application tab of its student")
	}
	h.confineApplication(w.Header(), r.Host, "app/"+token+"/")
	if r.Method == http.MethodOptions { // the browser asks whether the sandbox may send a request
		return nil, nil
	}
	request, err := applicationRequest(r)
	if err != nil {
		return nil, err
	}
	body, _ := json.Marshal(request) // every field can be encoded
	if body, err = callExercise(r, s, http.MethodPost, "application", body); err != nil {
		return nil, err
	}
	var response workspace.AppResponse
	if err := json.Unmarshal(body, &response); err != nil {
		return nil, err
	}
	return nil, writeApplication(w, request, response)
}

// outsideItsFrame recognizes a page that would appear under the hub's address, or a script that a page of the hub would
// run. Browsers send these headers only over HTTPS and to loopback, so the sandbox does not depend on them.
func outsideItsFrame(r *http.Request) bool {
	destination := r.Header.Get("Sec-Fetch-Dest")
	fromHub := r.Header.Get("Sec-Fetch-Site") == "same-origin"
	return destination == "document" || fromHub && destination != "iframe"
}

// confineApplication names two addresses, because a proxy can change the host, and the hub's URL can be a guess.
func (h *hub) confineApplication(header http.Header, host, prefix string) {
	own := h.URL.String() + prefix + " " + host + "/" + prefix
	header.Add("Content-Security-Policy",
		"default-src "+own+" data: blob: 'unsafe-inline' 'unsafe-eval'; form-action "+own)
	header.Set("Referrer-Policy", "no-referrer")
	header.Set("Access-Control-Allow-Origin", "*")
	header.Set("Access-Control-Allow-Methods", "*")
	header.Set("Access-Control-Allow-Headers", "*")
}

func applicationRequest(r *http.Request) (workspace.AppRequest, error) {
	body, err := io.ReadAll(r.Body)
	parts := strings.SplitN(r.URL.RequestURI(), "/", 5) // "", "app", the token, the target and the rest
	return workspace.AppRequest{
		Target: r.PathValue("target"), Method: r.Method, URI: "/" + parts[len(parts)-1],
		ContentType: r.Header.Get("Content-Type"), Body: body,
	}, err
}

func writeApplication(w http.ResponseWriter, request workspace.AppRequest, response workspace.AppResponse) error {
	if response.Status < 200 || response.Status > 599 {
		return problem.New(http.StatusBadGateway, fmt.Sprintf("this tab cannot show the status %d", response.Status))
	}
	if response.Location != "" {
		to, err := url.Parse(response.Location)
		if err != nil {
			return problem.New(http.StatusBadGateway, "the application redirects to an invalid address")
		}
		// Resolving the decoded path removes every "..", however it was spelled.
		root := url.URL{Path: "/"}
		inside := root.ResolveReference(&url.URL{Path: to.Path, RawQuery: to.RawQuery})
		w.Header().Set("Location", request.Root()+strings.TrimLeft(inside.RequestURI(), "/"))
	}
	w.Header().Set("Content-Type", cmp.Or(response.ContentType, "text/plain"))
	w.WriteHeader(response.Status)
	_, _ = w.Write(response.Body)
	return nil
}
