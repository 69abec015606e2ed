package hub

import "net/http"

// imageReaders bounds how many assignments are unpacked in memory at once.
var imageReaders = make(chan struct{}, 2)

// serveImage returns an image of the assignment that the student has open. It is a data URL in JSON, so that an SVG
// file is never a document of the hub's origin.
func (h *hub) serveImage(_ http.ResponseWriter, r *http.Request, s *student) (any, error) {
	running, err := s.container()
	if err != nil {
		return nil, err
	}
	imageReaders <- struct{}{}
	defer func() { <-imageReaders }()
	return h.course.ContentOf(h.course.Get(running.Assignment)).Image(r.Context(), r.FormValue("address"))
}
