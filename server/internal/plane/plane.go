// Package plane makes the server's components follow their pods, in a cluster with --system-pods.
//
// The programs in those pods call Start and Exit. While the API server or etcd has no running program, clients get no
// service and no controller runs except those of the nodes. Nothing is closed or discarded, so the kubelet, kuberow ssh
// and SQL keep working.
//
// A nil *Components belongs to a cluster without system pods. The methods that the server calls then add nothing.
package plane

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/audit"
	"k8s.io/apiserver/pkg/authentication/authenticator"

	"kuberow/api/admission"
	"kuberow/api/auth"
	"kuberow/api/kinds"
	"kuberow/api/wire"
	"kuberow/controllers"
	"kuberow/controllers/scheduler"
	"kuberow/internal/model/nodeos"
	"kuberow/server/internal/hints"
)

// Config connects the components to the server.
type Config struct {
	Node       string // the control plane's
	Now        func() time.Time
	Revision   func() int64
	Wake       func()          // has the simulator call TakeLog and Health soon; it must not block
	Settings   func() []string // see nodeos.Components.Values
	Encryption func(config []byte) error
	HideCauses bool // clients do not learn what is broken

	// From the flags of kuberow serve.
	Anonymous     bool
	Authorization []string
}

// Components is the server's side of the control plane's pods. It implements nodeos.Components.
type Components struct {
	config  Config
	managed []string // the controllers of kube-controller-manager

	admission admission.Options // of the server's own flags
	standard  []admission.Plugin
	plugins   atomic.Pointer[[]admission.Plugin]

	audits           bool // Audit was called
	auditPolicy      atomic.Pointer[audit.PolicyRuleEvaluator]
	rejectsAnonymous atomic.Bool
	tokens           atomic.Pointer[authenticator.Token]
	authorizer       *auth.Authorizer
	overrides        atomic.Pointer[overrides]

	known chan struct{} // closed once it is known which components run
	open  func()

	mu       sync.Mutex
	running  map[string]nodeos.Run
	warnings map[string][]string // by node
	runner   *controllers.Runner // nil before Switch
	switched []string            // stopped by kuberow controllers
	disabled []string            // by the controller manager's --controllers
	stopped  []string            // for any reason
	serving  context.Context     // canceled by the next outage
	cut      context.CancelFunc

	logMu sync.Mutex // may be taken with mu held
	logs  map[string][]byte
}

// New returns a control plane in which nothing runs yet.
func New(config Config) *Components {
	p := &Components{
		config:   config,
		running:  map[string]nodeos.Run{},
		warnings: map[string][]string{},
		logs:     map[string][]byte{},
		known:    make(chan struct{}),
	}
	p.overrides.Store(&overrides{})
	p.open = sync.OnceFunc(func() { close(p.known) })
	p.serving, p.cut = context.WithCancel(context.Background())
	for _, c := range controllers.All(controllers.Options{}) {
		if c.Manager == "" {
			p.managed = append(p.managed, c.Name)
		}
	}
	return p
}

// Presume treats all components as running until their programs say otherwise. It is for a first start, when no file
// can be broken and waiting for the pods would only take time.
func (p *Components) Presume() {
	p.update(func() {
		for _, name := range []string{nodeos.Etcd, nodeos.APIServer, nodeos.ControllerManager, nodeos.Scheduler} {
			p.running[name] = nodeos.Run{}
		}
	})
	p.open()
}

// Values implements nodeos.Components.
func (p *Components) Values() []string { return p.config.Settings() }

// Encrypt implements nodeos.Components.
func (p *Components) Encrypt(config []byte) error { return p.config.Encryption(config) }

// configureAPIServer stops at the first error. The API server then does not start, and its next start sets everything.
func (p *Components) configureAPIServer(run *nodeos.Run) error {
	for _, configure := range []func(*nodeos.Run) error{
		p.configureAccess, p.configureTokens, p.configureAdmission, p.configureAudit, p.configureOverrides,
	} {
		if err := configure(run); err != nil {
			return err
		}
	}
	return nil
}

// Start implements nodeos.Components.
func (p *Components) Start(name string, run nodeos.Run) (err error) {
	log := slog.New(p.handler(name, slog.LevelInfo))
	switch name {
	case nodeos.APIServer:
		err = p.configureAPIServer(&run)
	case nodeos.ControllerManager:
		err = p.selectControllers(list(cmp.Or(run.Flags["controllers"], "*")), log)
	}
	if err != nil {
		return err
	}
	for _, text := range run.Ignored {
		log.Warn(text)
	}
	log.Info("started; this pod stands for a part of the kuberow server", "revision", p.config.Revision())
	p.update(func() { p.running[name] = run })
	return nil
}

// Exit implements nodeos.Components.
func (p *Components) Exit(name string) { p.update(func() { delete(p.running, name) }) }

// Warn implements nodeos.Config.Warn.
func (p *Components) Warn(node string, warnings []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.warnings, node)
	if len(warnings) > 0 && !p.config.HideCauses {
		p.warnings[node] = warnings
	}
}

func list(value string) []string {
	if value == "" {
		return nil
	}
	return strings.Split(value, ",")
}

func (p *Components) selectControllers(items []string, log *slog.Logger) error {
	all := append(controllers.All(controllers.Options{}), controllers.All(controllers.Options{RealNodes: true})...)
	chosen, err := controllers.Select(all, items)
	if err != nil {
		return err
	}
	disabled := slices.DeleteFunc(slices.Clone(p.managed), func(name string) bool {
		return slices.ContainsFunc(chosen, func(c controllers.Controller) bool { return c.Name == name })
	})
	for _, name := range disabled {
		log.Info("Warning: controller is disabled", "controller", name) // upstream's message
	}
	p.update(func() { p.disabled = disabled })
	return nil
}

// Switch stops the named controllers, in addition to those whose component is down.
func (p *Components) Switch(runner *controllers.Runner, stopped []string) {
	if p == nil {
		runner.Stop(stopped)
		return
	}
	changed := false
	p.update(func() {
		changed = p.runner != runner || !slices.Equal(p.switched, slices.Sorted(slices.Values(stopped)))
		p.runner = runner
		p.switched = slices.Sorted(slices.Values(stopped))
	})
	p.open()
	if changed { // the simulator has resumed its programs before there is a runner
		p.config.Wake()
	}
}

// update changes the state, and applies the result.
func (p *Components) update(change func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	change()
	stopped := slices.Concat(p.switched, p.disabled)
	down := p.outage() != nil
	if down {
		p.cut()
		p.serving, p.cut = context.WithCancel(context.Background())
	}
	if down || p.absent(nodeos.ControllerManager) != nil {
		stopped = append(stopped, p.managed...)
	}
	if down || p.absent(nodeos.Scheduler) != nil {
		stopped = append(stopped, scheduler.Name)
	}
	p.stopped = stopped
	if p.runner != nil {
		p.runner.Stop(stopped)
	}
}

// Stops reports whether the control plane keeps a controller from running.
func (p *Components) Stops(controller string) bool {
	if p == nil {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Contains(p.stopped, controller)
}

func (p *Components) absent(name string) error {
	if _, ok := p.running[name]; !ok {
		return errors.New(name + " is not running")
	}
	return nil
}

// outage returns why clients cannot use the API.
func (p *Components) outage() error {
	if port := p.running[nodeos.APIServer].Flags["secure-port"]; port != "" && port != nodeos.APIPort {
		return errors.New("nothing listens at " + nodeos.ServerURL(p.config.Node))
	}
	return cmp.Or(p.absent(nodeos.APIServer), p.absent(nodeos.Etcd))
}

// Health implements nodeos.Components.
func (p *Components) Health(name string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch err := p.absent(name); {
	case err != nil:
		return err
	case name == nodeos.APIServer:
		return p.outage()
	case name == nodeos.Scheduler && p.runner != nil && !slices.Contains(p.runner.Names(), scheduler.Name):
		return errors.New("disabled by kuberow serve --controllers")
	}
	own := slices.DeleteFunc(slices.Clone(p.switched), func(c string) bool { return p.componentOf(c) != name })
	if len(own) > 0 {
		return fmt.Errorf("%s was stopped; see kuberow controllers list", strings.Join(own, ", "))
	}
	return nil
}

// componentOf returns the component that upstream runs a controller in, or "".
func (p *Components) componentOf(controller string) string {
	switch {
	case controller == scheduler.Name:
		return nodeos.Scheduler
	case slices.Contains(p.managed, controller):
		return nodeos.ControllerManager
	}
	return ""
}

// ReportIn makes the componentstatuses of a registry that is not yet in use follow Health.
func (p *Components) ReportIn(registry *kinds.Registry) {
	if p == nil {
		return
	}
	resource := registry.Get(corev1.Resource("componentstatuses"))
	read := resource.Read
	check := func(status *corev1.ComponentStatus) {
		if err := p.Health(strings.Replace("kube-"+status.Name, "kube-etcd-0", nodeos.Etcd, 1)); err != nil {
			status.Conditions = []corev1.ComponentCondition{
				{Type: corev1.ComponentHealthy, Status: corev1.ConditionFalse, Message: err.Error()},
			}
		}
	}
	resource.Read = func(c *kinds.Context, name string) (runtime.Object, error) {
		obj, err := read(c, name)
		switch obj := obj.(type) {
		case *corev1.ComponentStatus:
			check(obj)
		case *corev1.ComponentStatusList:
			for i := range obj.Items {
				check(&obj.Items[i])
			}
		}
		return obj, err
	}
}

// Gate rejects requests during an outage, and closes the long-running ones when it begins. The port stays open for the
// exempt paths. brief tells the requests that may finish.
func (p *Components) Gate(next http.Handler, brief func(*http.Request) bool, exempt ...string) http.Handler {
	if p == nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		select {
		case <-p.known: // and the manifest's admission and encryption apply
		case <-r.Context().Done():
			return
		}
		if slices.Contains(exempt, r.URL.Path) {
			next.ServeHTTP(w, r)
			return
		}
		serving, warnings, err := p.state()
		if err != nil && p.config.HideCauses {
			err = errors.New("the API server does not respond")
			warnings = []string{err.Error()}
		} else if err != nil { // kubectl hides the message of a failed discovery request, but prints its warnings
			warnings = []string{err.Error() + "; see kuberow ssh " + p.config.Node + " crictl ps -a"}
		}
		for _, text := range warnings {
			w.Header().Add("Warning", fmt.Sprintf("299 - %q", hints.Prefix+text))
		}
		if err != nil {
			wire.WriteStatus(w, r, apierrors.NewServiceUnavailable(err.Error()).Status())
			return
		}
		if !brief(r) {
			ctx, cancel := context.WithCancel(r.Context())
			defer cancel()
			defer context.AfterFunc(serving, cancel)()
			r = r.WithContext(ctx)
		}
		next.ServeHTTP(w, r)
	})
}

func (p *Components) state() (serving context.Context, ignored []string, outage error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, run := range p.running {
		ignored = append(ignored, run.Ignored...)
	}
	for _, warnings := range p.warnings {
		ignored = append(ignored, warnings...)
	}
	slices.Sort(ignored)
	return p.serving, ignored, p.outage()
}
