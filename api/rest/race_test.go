package rest_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"kuberow/api"
	"kuberow/api/admission"
	"kuberow/api/apitest"
	"kuberow/api/kinds"
	"kuberow/api/kinds/builtin"
	"kuberow/api/rest"
	"kuberow/sqlstore"
)

// What is decided before a write is applied must still be true when it is: these
// tests let others write in between.

// between is a Proposer that lets a test act after a write was decided and before it is proposed.
type between struct {
	rest.Proposer
	act func(cmd *sqlstore.Command) // nil until the test sets it
}

func (b *between) Propose(ctx context.Context, cmd *sqlstore.Command) (*sqlstore.Result, error) {
	if b.act != nil {
		b.act(cmd)
	}
	return b.Proposer.Propose(ctx, cmd)
}

// racing starts a server with admission and all kinds, and the namespaces default and tenant.
func racing(t *testing.T, change func(*api.Config)) (*apitest.Server, *between) {
	b := &between{}
	s := apitest.StartWithoutViews(t, builtin.Resources(), func(c *api.Config) {
		plugins, err := admission.Default(admission.Options{Source: c.Store})
		if err != nil {
			t.Fatal(err)
		}
		b.Proposer = c.Proposer
		c.Proposer, c.Admission = b, plugins
		if change != nil {
			change(c)
		}
	})
	for _, name := range []string{"default", "tenant"} {
		want(t, s, 201, "POST", "/api/v1/namespaces", `{"metadata":{"name":"`+name+`"}}`)
	}
	return s, b
}

// endNamespace does what the namespace controller does at the end.
func endNamespace(t *testing.T, s *apitest.Server) {
	want(t, s, 200, "DELETE", "/api/v1/namespaces/tenant", "")
	want(t, s, 200, "PUT", "/api/v1/namespaces/tenant/finalize", `{"metadata":{"name":"tenant"},"spec":{"finalizers":[]}}`)
	want(t, s, 404, "GET", "/api/v1/namespaces/tenant", "")
}

// TestACreateLandsInTheNamespaceThatItWasAllowedIn: not in the next one of that name, and in none that ends.
func TestACreateLandsInTheNamespaceThatItWasAllowedIn(t *testing.T) {
	const leases = "/apis/coordination.k8s.io/v1/namespaces/tenant/leases" // of the kinds that a PUT creates, too
	const lease = `{"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{"name":"l"}}`
	ways := map[string]func(s *apitest.Server) (int, string){
		"create": func(s *apitest.Server) (int, string) { return s.Do("POST", leases, lease) },
		"generated name": func(s *apitest.Server) (int, string) {
			return s.Do("POST", leases, `{"metadata":{"generateName":"l"}}`)
		},
		"update that creates": func(s *apitest.Server) (int, string) { return s.Do("PUT", leases+"/l", lease) },
		"apply": func(s *apitest.Server) (int, string) {
			return s.Do("PATCH", leases+"/l?fieldManager=m", lease, "Content-Type", "application/apply-patch+yaml")
		},
		"controller": func(s *apitest.Server) (int, string) {
			_, err := s.Client().Create(t.Context(), kinds.Write{
				User: controller("test"), Agent: "test", Resource: schema.GroupResource{Group: coordinationv1.GroupName, Resource: "leases"},
				Namespace: "tenant", Object: &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Name: "l"}},
			})
			if status := apierrors.APIStatus(nil); errors.As(err, &status) {
				return int(status.Status().Code), err.Error()
			}
			return 201, ""
		},
	}
	meanwhile := map[string]struct {
		act    func(t *testing.T, s *apitest.Server)
		code   int
		answer string
	}{
		"it is gone": {endNamespace, 404, `namespaces "tenant" not found`},
		"another has its name": {func(t *testing.T, s *apitest.Server) {
			endNamespace(t, s)
			want(t, s, 201, "POST", "/api/v1/namespaces", `{"metadata":{"name":"tenant"}}`)
		}, 404, `namespaces "tenant" not found`},
		"it is being deleted": {func(t *testing.T, s *apitest.Server) {
			want(t, s, 200, "DELETE", "/api/v1/namespaces/tenant", "")
		}, 403, "unable to create new content in namespace tenant because it is being terminated"},
		"it is labelled": {func(t *testing.T, s *apitest.Server) {
			want(t, s, 200, "PATCH", "/api/v1/namespaces/tenant", `{"metadata":{"labels":{"a":"b"}}}`, "Content-Type", "application/merge-patch+json")
		}, 201, ""},
	}
	for what, m := range meanwhile {
		for how, write := range ways {
			t.Run(what+"/"+how, func(t *testing.T) {
				s, b := racing(t, nil)
				var once sync.Once
				b.act = func(cmd *sqlstore.Command) {
					if cmd.Txn != nil && strings.HasPrefix(cmd.Txn.Then[0].Key, "/registry/leases/") {
						once.Do(func() { m.act(t, s) })
					}
				}
				code, answer := write(s)
				if code != m.code || !strings.Contains(strings.ReplaceAll(answer, `\"`, `"`), m.answer) {
					t.Errorf("answered %d %s, want %d with %s", code, answer, m.code, m.answer)
				}
				if kept := len(want(t, s, 200, "GET", leases, "").names()); (kept == 1) != (m.code == 201) {
					t.Errorf("%d leases are there", kept)
				}
			})
		}
	}
}

// letIn is an authorizer that tells when it has allowed a request for configmaps.
type letIn chan struct{}

func (l letIn) Authorize(_ context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
	if a.GetResource() == "configmaps" {
		close(l)
	}
	return authorizer.DecisionAllow, "", nil
}

// TestASlowBodyIsForTheNamespaceOfItsBeginning: who may write is decided before the body is read.
func TestASlowBodyIsForTheNamespaceOfItsBeginning(t *testing.T) {
	allowed := letIn(make(chan struct{}))
	s, _ := racing(t, func(c *api.Config) { c.Authorizer = allowed })
	body, send := io.Pipe()
	req, err := http.NewRequestWithContext(t.Context(), "POST", s.URL+"/api/v1/namespaces/tenant/configmaps", body)
	if err != nil {
		t.Fatal(err)
	}
	answered := make(chan int, 1)
	go func() {
		defer close(answered)
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Error(err)
			return
		}
		resp.Body.Close()
		answered <- resp.StatusCode
	}()
	<-allowed
	endNamespace(t, s)
	want(t, s, 201, "POST", "/api/v1/namespaces", `{"metadata":{"name":"tenant"}}`)
	if _, err := io.WriteString(send, `{"metadata":{"name":"late"}}`); err != nil {
		t.Fatal(err)
	}
	send.Close()
	if code := <-answered; code != 404 {
		t.Errorf("answered %d, want 404", code)
	}
}

// together holds back the first proposal of each of n creates of a Service until all have decided.
func (b *between) together(n int) {
	var all sync.WaitGroup
	all.Add(n)
	var mu sync.Mutex
	seen := map[string]bool{}
	b.act = func(cmd *sqlstore.Command) {
		if cmd.Txn == nil || !strings.HasPrefix(cmd.Txn.Then[0].Key, "/registry/services/specs/") {
			return
		}
		mu.Lock()
		first := !seen[cmd.Txn.Then[0].Key]
		seen[cmd.Txn.Then[0].Key] = true
		mu.Unlock()
		if first {
			all.Done()
			all.Wait()
		}
	}
}

// TestServicesThatChooseAtOnceShareNothing: ranges with exactly enough for all, so that they must meet.
func TestServicesThatChooseAtOnceShareNothing(t *testing.T) {
	const n = 6
	s, b := racing(t, func(c *api.Config) {
		c.Cluster.ServiceCIDRs = []string{"10.96.0.0/29"}
		c.Cluster.NodePortFirst, c.Cluster.NodePortLast = 30000, 30000+n-1
	})
	b.together(n)
	const services = "/api/v1/namespaces/default/services"
	var wg sync.WaitGroup
	for i := range n {
		wg.Go(func() {
			if code, answer := s.Do("POST", services, fmt.Sprintf(`{"metadata":{"name":"s%d"},"spec":{"type":"NodePort","ports":[{"port":80}]}}`, i)); code != 201 {
				t.Errorf("service %d: %d %s", i, code, answer)
			}
		})
	}
	wg.Wait()
	list, err := s.Reader().List(t.Context(), schema.GroupResource{Resource: "services"}, "", nil)
	if err != nil {
		t.Fatal(err)
	}
	var taken []string
	for _, obj := range list {
		spec := obj.(*corev1.Service).Spec
		taken = append(taken, spec.ClusterIP, fmt.Sprint(spec.Ports[0].NodePort))
	}
	slices.Sort(taken)
	if different := len(slices.Compact(slices.Clone(taken))); different != 2*n {
		t.Errorf("two services have the same: %v", taken)
	}
	b.act = nil
	if answer := want(t, s, 500, "POST", services, `{"metadata":{"name":"more"},"spec":{"type":"NodePort","ports":[{"port":80}]}}`); !strings.Contains(answer.text("message"), "range is full") {
		t.Errorf("one more: %v", answer)
	}
	// What a service had is free when it is gone.
	want(t, s, 200, "DELETE", services+"/s0", "")
	want(t, s, 201, "POST", services, `{"metadata":{"name":"more"},"spec":{"type":"NodePort","ports":[{"port":80}]}}`)
}

// TestOfTwoWhoAskForAPortOneGetsIt: the other is told what a later request would be told.
func TestOfTwoWhoAskForAPortOneGetsIt(t *testing.T) {
	for name, spec := range map[string]string{
		"node port":         `{"type":"NodePort","ports":[{"port":80,"nodePort":30007}]}`,
		"address":           `{"clusterIP":"10.96.0.7","ports":[{"port":80}]}`,
		"health check port": `{"type":"LoadBalancer","externalTrafficPolicy":"Local","healthCheckNodePort":30007,"allocateLoadBalancerNodePorts":false,"ports":[{"port":80}]}`,
	} {
		t.Run(name, func(t *testing.T) {
			s, b := racing(t, nil)
			b.together(2)
			answers := make([]string, 2)
			var wg sync.WaitGroup
			for i := range answers {
				wg.Go(func() {
					code, answer := s.Do("POST", "/api/v1/namespaces/default/services", fmt.Sprintf(`{"metadata":{"name":"s%d"},"spec":%s}`, i, spec))
					answers[i] = fmt.Sprint(code, " ", answer)
				})
			}
			wg.Wait()
			slices.Sort(answers)
			if !strings.HasPrefix(answers[0], "201") || !strings.Contains(answers[1], "is already allocated") {
				t.Errorf("answered %q", answers)
			}
		})
	}
}
