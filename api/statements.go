package api

import (
	"fmt"
	"net/http"

	"kuberow/sqlstore"
)

// statements makes one command of the proposals of one SQL statement, by sending the headers with which kubectl does
// that for its requests. Proposals are taken in order, so it remembers only the last statement.
type statements struct {
	command, run string
	session      string
}

// headerFor returns the headers of a proposal's requests. The session is named after the store's revision and not
// after the run, which has the machine's time, so that a deterministic cluster stays so.
func (s *statements) headerFor(p sqlstore.Proposal, revision int64) http.Header {
	if p.Command == "" {
		return nil
	}
	if p.Command != s.command || p.Run != s.run {
		s.command = p.Command
		s.run = p.Run
		s.session = fmt.Sprintf("sql-%d-after-%d", p.ID, revision)
	}
	return http.Header{"Kubectl-Command": {p.Command}, "Kubectl-Session": {s.session}}
}
