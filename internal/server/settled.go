package server

import (
	"context"
	"fmt"
	"net/http"
	"strconv"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"kuberow/api/rest"
	"kuberow/api/wire"
)

// SettledPath is where another process learns what the file cannot tell: that nothing is left to do. GET /settled?revision=37
// answers when the command line that wrote revision 37 has settled, and with 504 when it has not within the timeout.
const SettledPath = "/settled"

func (a *apiServer) serveSettled(w http.ResponseWriter, req *http.Request) {
	text := req.URL.Query().Get("revision")
	revision, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		err = apierrors.NewBadRequest(fmt.Sprintf("revision=%q is not a number; use the form %s?revision=37",
			text, SettledPath))
	} else {
		ctx, cancel := context.WithCancel(req.Context())
		defer cancel()
		defer context.AfterFunc(a.server.Stopping(), cancel)() // the controllers have stopped by then
		err = a.settled(ctx, revision)
	}
	if err != nil {
		wire.WriteStatus(w, req, rest.StatusOf(err))
		return
	}
	fmt.Fprintln(w, "ok")
}
