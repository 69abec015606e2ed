package drill

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"kuberow/server"
	"kuberow/server/hostnet"
)

const (
	shopHost = "shop.example"
	shopURL  = "http://" + shopHost + "/"

	requestsPerCheck = 10               // so that one working replica does not hide a broken one
	requestTimeout   = 15 * time.Second // longer than the Ingress proxy's, so that its 504 arrives
	maxPageBytes     = 64 << 10
)

// completePage matches a page with data from both of the web server's dependencies.
var completePage = regexp.MustCompile(`(?s)Green tea.*Today: \S`)

// A symptom is what a customer sees of a failure. It omits the response body, in which the proxy names the cause.
type symptom string

func (s symptom) Error() string { return string(s) }

// check requests the home page as a customer would. It returns nil if the shop works, a [symptom] if it does not, and
// any other error if it could not find out.
func (d *drill) check(ctx context.Context) error {
	proxy, err := d.proxyURL(ctx)
	for i := 0; err == nil && i < requestsPerCheck; i++ {
		err = getHomePage(ctx, proxy)
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return err
}

// proxyURL returns a loopback URL of the Ingress proxy. Any Ingress will do, because the Host header selects the rule.
// It does not use the Kubernetes API, which may be down.
func (d *drill) proxyURL(ctx context.Context) (string, error) {
	var ingresses []struct{ Namespace, Name string }
	err := d.desk.Database().SelectContext(ctx, &ingresses, `SELECT namespace, name FROM ingresses ORDER BY 1, 2`)
	if err != nil {
		return "", fmt.Errorf("list Ingresses: %w", err)
	}
	for _, ingress := range ingresses {
		body, err := d.api.Post().AbsPath(server.URLsPath).
			Param("namespace", ingress.Namespace).Param("ingress", ingress.Name).DoRaw(ctx)
		if apierrors.IsBadRequest(err) || apierrors.IsNotFound(err) { // the proxy does not serve this one
			continue
		}
		var urls []hostnet.URL
		if err == nil {
			err = json.Unmarshal(body, &urls)
		}
		if err != nil {
			return "", fmt.Errorf("find the Ingress proxy: %w", err)
		}
		if len(urls) > 0 {
			return urls[0].URL, nil
		}
	}
	return "", symptom("cannot connect")
}

func getHomePage(ctx context.Context, proxy string) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, proxy, nil)
	if err != nil {
		return err
	}
	request.Host = shopHost
	request.URL.Path = "/"
	// A bare transport follows no redirect and ignores HTTP_PROXY, so the request stays on this machine.
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return symptom("no response")
	}
	defer response.Body.Close()
	if code := response.StatusCode; code != http.StatusOK {
		return symptom(fmt.Sprintf("%d %s", code, http.StatusText(code)))
	}
	if page, err := io.ReadAll(io.LimitReader(response.Body, maxPageBytes)); err != nil || !completePage.Match(page) {
		return symptom("the page lacks the products or today's offer")
	}
	return nil
}

// describe formats the result of a check.
func describe(result error) string {
	if result == nil {
		return "GET " + shopURL + ": 200 OK"
	}
	return fmt.Sprintf("GET %s: %v", shopURL, result)
}

func isSymptom(err error) bool { return errors.As(err, new(symptom)) }
