package server

import (
	"context"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/api/admission/dynamic"
	"kuberow/api/crd"
	"kuberow/api/stream"
	"kuberow/tables"
)

// viewRest is how much longer than it takes to make views nobody makes more. A change of the schema costs every connection a
// reading of all of it: five hundred definitions that come one by one would cost more of that than of anything else.
const viewRest = 20

// serveCustom serves custom resources as long as their definitions live, and keeps a view of each for who reads the file.
func (a *apiServer) serveCustom(ctx context.Context, network *stream.Handler) error {
	changed := make(chan struct{}, 1)
	var converter crd.Converter
	if a.config.Webhooks {
		converter = crd.Webhooks(network, dynamic.Clients(a.webhookNetwork(network)))
	}
	err := crd.Follow(ctx, crd.Options{Store: a.store, Registry: a.registry, Logger: a.log, Converter: converter, Changed: func() {
		select {
		case changed <- struct{}{}:
		default: // they will be looked at in any case
		}
	}})
	if err != nil {
		return err
	}
	a.spawn(func(background context.Context) {
		select {
		case <-a.views:
		case <-background.Done():
			return
		}
		for {
			select {
			case <-changed:
			case <-background.Done():
				return
			}
			start := time.Now()
			a.installCustomViews(background)
			select {
			case <-time.After(viewRest * time.Since(start)):
			case <-background.Done():
				return
			}
		}
	})
	return nil
}

// installCustomViews makes a view of each custom resource that is served now. The API does not need them.
func (a *apiServer) installCustomViews(ctx context.Context) {
	err := a.store.WithWriter(ctx, func(ctx context.Context, db *sqlx.Conn) error {
		var printers []tables.Definition
		for _, r := range a.registry.All() {
			if r.Custom {
				printers = append(printers, *r.Versions[0].Printer)
			}
		}
		_, err := tables.Installer{Log: a.log}.InstallCustom(ctx, db, printers)
		return err
	})
	if err != nil && ctx.Err() == nil {
		a.log.Warn("failed to create SQL views for some custom resources", "error", err)
	}
}
