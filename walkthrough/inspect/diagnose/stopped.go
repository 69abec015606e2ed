package diagnose

// A rule can only guess why a controller does not act, because a copy of the past lacks the table controller.

import (
	"context"
	"fmt"
	"strings"
)

// nameStoppedController replaces that guess, if the table shows that the controller has been stopped.
func (r *reader) nameStoppedController(ctx context.Context, p *problem) error {
	own := p.facts.Silent
	var dependent string
	if own == "controller" {
		own = strings.ToLower(p.Kind) + "-controller"
	}
	if p.Kind == "Deployment" {
		dependent = "replicaset-controller"
	}
	if own == "" {
		return nil
	}
	var tables, stopped []string
	err := r.query(ctx, &tables, `SELECT name FROM sqlite_schema WHERE name = 'controller' AND type = 'table'`)
	if err != nil || len(tables) == 0 {
		return err
	}
	err = r.query(ctx, &stopped, `SELECT name FROM controller WHERE NOT running AND name IN (?, ?)`, own, dependent)
	if len(stopped) > 0 {
		observation, _, _ := strings.Cut(p.Cause, ". ")
		p.Cause = fmt.Sprintf("%s. The %s is stopped; run kuberow controllers start %[2]s.", observation, stopped[0])
		p.Command = "kuberow controllers list"
		p.Certain = true
	}
	return err
}
