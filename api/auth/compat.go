package auth

import (
	"errors"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/authentication/request/headerrequest"
	"k8s.io/apiserver/pkg/authentication/user"
)

// Authenticate returns the sender of req and removes the credentials from it, or returns an Unauthorized error.
//
// Deprecated: Use AuthenticateRequest.
func (a *Authenticator) Authenticate(req *http.Request) (user.Info, error) {
	resp, ok, err := a.AuthenticateRequest(req)
	if err != nil || !ok {
		return nil, unauthorizedError{apierrors.NewUnauthorized("Unauthorized"), err}
	}
	req.Header.Del("Authorization")
	h := DefaultRequestHeaders()
	headerrequest.ClearAuthenticationHeaders(req.Header, h.Users, h.UIDs, h.Groups, h.ExtraPrefixes)
	return resp.User, nil
}

// unauthorizedError keeps the cause out of the message that a client sees.
type unauthorizedError struct {
	*apierrors.StatusError
	cause error
}

func (e unauthorizedError) Unwrap() error { return errors.Join(e.StatusError, e.cause) }
