package api

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"

	"kuberow/api/kinds"
	"kuberow/api/refusals"
	"kuberow/api/rest"
	"kuberow/sqlstore"
)

// isWrite reports whether a request is meant to change objects.
func isWrite(req *http.Request, info *request.RequestInfo) bool {
	return info.IsResourceRequest && req.Method != http.MethodGet && req.Method != http.MethodHead && !longRunning(info)
}

// recordRefusal runs after the response to an authenticated write. It returns the name and message that it has recorded.
// A proposal's request may be a dry run or a first attempt, so its batch records the outcome instead.
func (s *Server) recordRefusal(w *writer, req *http.Request, info *request.RequestInfo, u user.Info) (name, message string) {
	if w.code < http.StatusBadRequest || rest.ProposalFrom(req.Context()) != nil ||
		slices.Contains(u.GetGroups(), user.AllUnauthenticated) {
		return "", ""
	}
	status := w.failure
	if status.Code == 0 {
		if w.inside { // another server has answered
			return "", ""
		}
		status = apierrors.NewTooManyRequests("too many requests; the server asked the client to try again", 0).Status()
	}
	if _, known := request.UserFrom(req.Context()); !known { // its impersonation has failed
		req = req.WithContext(request.WithUser(req.Context(), u))
	}
	refused := s.rest.Refused(req, info, &w.receipt)
	if refused == nil {
		return "", ""
	}
	s.Refusals.Add(refused, &status)
	return refused.Name, refused.Message(&status)
}

// recordProposal records the error with which a proposal is refused, and logs it: plain sqlite3 has returned by now, so
// its user sees no other error. It returns the text for the proposal's own row.
func (s *Server) recordProposal(p *sqlstore.Proposal, subresource string, err error) string {
	object := decodeObject([]byte(p.Value.String))
	to, _ := s.target(*p)
	w := rest.RefusedWrite(cmp.Or(to.resource, &kinds.Resource{}), subresource, to.namespace, to.name)
	if to.resource == nil {
		w.Key = p.Key
		w.Name = cmp.Or(object.GetName(), p.Key)
	} else if to.name == "" {
		w = rest.RefusedWrite(to.resource, "", to.namespace, object.GetGenerateName()+refusals.AnyName)
	}
	// A Secret's key may be mistyped.
	w.Confidential = w.Confidential || strings.EqualFold(object.GetKind(), "Secret") ||
		strings.HasPrefix(p.Key, "/registry/secrets/")
	w.After = s.Store.Revision()
	w.Request = sqlstore.Request{
		At: s.Clock().UnixNano(), User: "system:admin", Agent: ProposalAgent, Command: p.Command, Verb: p.Verb,
	}
	if p.Verb == "" {
		w.Request.Verb = "update"
	}
	status := rest.StatusOf(err)
	var answer apierrors.APIStatus
	isOwn := !errors.As(err, &answer) && status.Code == http.StatusInternalServerError // no request was sent
	if isOwn {
		status = metav1.Status{Code: http.StatusBadRequest, Reason: metav1.StatusReasonBadRequest}
	}
	reason := withoutObject(err)
	hint := hintFor(reason)
	status.Message = reason + hint
	s.Refusals.Add(w, &status)
	s.Logger.Warn("refused an SQL write", "proposal", p.ID, "key", w.Key, "reason", w.Message(&status))
	if w.Confidential && !isOwn {
		reason = w.Message(&status)
	}
	return reason + hint
}
