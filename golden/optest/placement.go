package optest

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"

	"kuberow/internal/base/podns"
	"kuberow/internal/base/screen"
)

// A private network has no route to the host's, so it would break an operator that calls a mock or downloads modules.
// Without --deploy, the operator therefore starts on the host, and the first clean runs show whether it needs a pod.

// A placement is a value of --in-pod.
type placement string

const (
	automatic   placement = "auto"
	inPod       placement = "yes"
	hostNetwork placement = "host-network"
	onHost      placement = "no"
)

var placements = []placement{automatic, inPod, hostNetwork, onHost}

var (
	errMoved      = errors.New("the operator needs another placement")
	errReachedOut = errors.New("the operator tried to connect to something outside its pod")

	// notInCluster matches what the client libraries print when they miss a pod's files or variables.
	notInCluster = regexp.MustCompile(`(?i)in[-_ ]?cluster|kubernetes\.io/serviceaccount|` +
		`KUBERNETES_SERVICE_(HOST|PORT)|Service host/port is not set|namespace not found for current environment`)
)

// needs are what the clean runs have shown. They only grow, so the operator moves at most three times.
type needs struct {
	account  bool // it fails without in-cluster configuration
	ownPorts bool // it listens on a fixed port
	host     bool // it does not work in a private network
}

func (n needs) placement() placement {
	switch {
	case n.host && n.account:
		return hostNetwork
	case !n.host && (n.account || n.ownPorts):
		return inPod
	}
	return onHost
}

// placing is a test's choice of placement.
type placing struct {
	placement placement    // changes only while no run is under way
	learning  bool         // likewise
	available func() error // tries user namespaces, once

	learned    sync.Mutex
	needs      needs
	reachedOut sync.Once
}

// placeAndRunClean starts the clean runs again whenever one of them moves the operator, so that all runs are alike.
func (t *test) placeAndRunClean(ctx context.Context) ([]*result, error) {
	t.available = sync.OnceValue(func() error { return podns.Available(t.dir) })
	t.needs.ownPorts = t.servesFixedPort(t.WebhookPort) || t.old != nil && t.old.servesFixedPort(t.WebhookPort)
	fixedWebhooks := t.needs.ownPorts
	t.learning = t.isAutomatic() && t.deployment == nil
	defer func() { t.learning = false }()
	for {
		t.placement = t.possible(t.wanted())
		t.serial.Store(t.placement != inPod && (fixedWebhooks || t.needs.host && t.needs.ownPorts))
		if !t.learning {
			t.notePlacement()
		}
		clean, err := t.runClean(ctx)
		if errors.Is(err, errMoved) {
			continue
		}
		if t.learning && ctx.Err() == nil {
			t.notePlacement()
		}
		return clean, err
	}
}

// servesFixedPort is true if overlapping runs could call each other's webhooks, before any port clash is noticed.
func (rel *release) servesFixedPort(webhookPort int) bool {
	deployed := rel.deployment != nil && len(rel.deployment.webhookPorts) > 0
	return deployed || len(rel.redirected()) > 0 && webhookPort != 0
}

func (t *test) isAutomatic() bool { return cmp.Or(placement(t.InPod), automatic) == automatic }

func (t *test) wanted() placement {
	switch {
	case !t.isAutomatic():
		return placement(t.InPod)
	case t.deployment != nil:
		return inPod
	}
	return t.needs.placement()
}

func (t *test) possible(wanted placement) placement {
	if wanted == onHost || t.available() != nil {
		return onHost
	}
	return wanted
}

func (t *test) notePlacement() {
	var text strings.Builder
	if t.placement != t.wanted() {
		fmt.Fprintf(&text, "User namespaces are not available (%v).\n", t.available())
	}
	if t.placement == onHost && (t.wanted() != onHost || t.deployment != nil) {
		text.WriteString("The operator runs on the host. It has no in-cluster configuration, which leader election " +
			"may need, and with a fixed port runs cannot overlap.\n")
	}
	if t.placement == onHost && t.deployment != nil {
		text.WriteString("It finds its volumes only through its arguments, its environment and TMPDIR. " +
			"To override an argument, use --operator 'COMMAND \"$@\" --leader-elect=false'.\n")
	}
	for _, note := range t.mountNotes() {
		text.WriteString(screen.Plain(note) + "\n")
	}
	switch {
	case !t.learning:
	case t.placement == inPod:
		text.WriteString("The operator needs in-cluster configuration or a fixed port, so each run gets its own pod.\n")
	case t.needs.host && t.needs.ownPorts:
		text.WriteString("The operator listens on a fixed port and did not work in a private network, " +
			"so runs cannot overlap. Disable that port to save time.\n")
	}
	if text.Len() > 0 {
		t.note(strings.TrimSpace(text.String()))
	}
}

// runPlaced performs a run, and returns errMoved if that shows that the operator belongs elsewhere.
func (t *test) runPlaced(ctx context.Context, f fault, b *baseline) (*result, error) {
	res, err := t.run(ctx, f, b)
	if !t.learning {
		return res, err
	}
	t.learned.Lock()
	defer t.learned.Unlock()
	t.needs.learn(t.placement, res, err)
	if t.possible(t.wanted()) == t.placement {
		return res, err
	}
	if res != nil {
		res.discard()
	}
	return nil, errMoved
}

// learn takes the outcome of a clean run.
func (n *needs) learn(from placement, res *result, err error) {
	clash := errors.Is(err, errPortInUse)
	failed := res != nil && res.problem != ""
	switch {
	case from != inPod:
		n.ownPorts = n.ownPorts || clash
		if failed && res.setup && logMatches(filepath.Join(res.home, "operator.log"), notInCluster) {
			n.account = true
		}
	case errors.Is(err, errReachedOut):
		n.host = true
	case !n.account: // it was moved only to save time, and the move may be the cause: the script may call its port
		n.host = n.host || clash || failed
	}
}

func logMatches(log string, pattern *regexp.Regexp) bool {
	f, err := os.Open(log)
	if err != nil {
		return false
	}
	defer f.Close()
	return pattern.MatchReader(bufio.NewReader(f))
}

// checkReach returns errReachedOut if the operator has to move for that reason. Otherwise, the user is told.
func (r *run) checkReach() error {
	if r.operator == nil || r.operator.pod == nil {
		return nil
	}
	switch {
	case !r.operator.pod.ReachedOut():
	case r.learning:
		return errReachedOut
	default:
		r.reachedOut.Do(func() {
			r.note("The operator tried to connect to an address that its pod cannot reach. " +
				"If it needs the host's network, pass --in-pod host-network.")
		})
	}
	return nil
}
