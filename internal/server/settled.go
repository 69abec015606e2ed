package server

import (
	"fmt"
	"net/http"
	"strconv"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"kuberow/api/rest"
	"kuberow/api/wire"
	"kuberow/raftlog"
)

// SettledPath is where another process learns what the file cannot tell: that nothing is left to do. GET /settled?revision=37
// answers when the command line that wrote revision 37 has settled, and with 504 when it has not within the timeout.
const SettledPath = "/settled"

func (c *Cluster) serveSettled(w http.ResponseWriter, req *http.Request) {
	text := req.URL.Query().Get("revision")
	revision, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		err = apierrors.NewBadRequest(fmt.Sprintf("revision=%q is no number: ask for %s?revision=37", text, SettledPath))
	} else {
		err = c.Settled(req.Context(), revision)
	}
	if err != nil {
		wire.WriteStatus(w, req, rest.StatusOf(err))
		return
	}
	fmt.Fprintln(w, "ok")
}

// Member says how far this member of several is.
func (c *Cluster) Member() raftlog.Status { return c.node.Status() }

// Reigns says whether this member leads, and its controllers work.
func (c *Cluster) Reigns() bool { return c.node.Leader() && c.runner.Load() != nil }
