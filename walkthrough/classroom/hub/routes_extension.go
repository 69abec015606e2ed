package hub

import (
	"net/http"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/coursework"
)

func serveExtensions(_ http.ResponseWriter, _ *http.Request, s *student) (any, error) {
	return s.Extensions(), nil
}

// extendAll replaces or withdraws the student's general extension, and returns the extensions that they then have.
func extendAll(_ http.ResponseWriter, r *http.Request, s *student) (any, error) {
	form, err := decode[struct {
		Until, TimeZone string
		ReplacesOwn     bool
	}](r)
	if err != nil {
		return nil, err
	}
	until, err := classdb.ParseLocalTime(form.Until, form.TimeZone)
	if err != nil {
		return nil, err
	}
	if err := s.ExtendAll(until, form.ReplacesOwn); err != nil {
		return nil, err
	}
	return s.Extensions(), nil
}

// grantAttempt takes an extension, of which only the time counts.
func grantAttempt(r *http.Request, s *student, a *coursework.Assignment) (any, error) {
	e, err := decode[classdb.Extension](r)
	if err != nil {
		return nil, err
	}
	until, err := classdb.ParseLocalTime(e.Until, e.TimeZone)
	if err != nil {
		return nil, err
	}
	return nil, s.workspace.GrantAttempt(a, until)
}
