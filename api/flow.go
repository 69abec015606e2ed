package api

import (
	"net/http"
	"sync"
	"sync/atomic"

	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/server/filters"
	"k8s.io/apiserver/pkg/server/mux"
	"k8s.io/apiserver/pkg/util/flowcontrol"
	"k8s.io/apiserver/pkg/util/flowcontrol/fairqueuing/eventclock"
	"k8s.io/apiserver/pkg/util/flowcontrol/fairqueuing/queueset"
	flowmetrics "k8s.io/apiserver/pkg/util/flowcontrol/metrics"
	flowrequest "k8s.io/apiserver/pkg/util/flowcontrol/request"

	"kuberow/api/wire"
)

// API Priority and Fairness (KEP-1040). A FlowSchema names the priority level of a request. There it takes seats, or
// waits in a queue of its flow until some are free: so a client that floods one level is not felt in another. Streams take no
// seat, watches do until they have caught up.
//
// Upstream's own filter, controller and queues do it (k8s.io/apiserver). This file puts them into the chain,
// flowconfig.go tells them of FlowSchemas and levels, flowsizes.go of how much a list has to read.

// gate is the link between impersonation and authorization.
type gate struct {
	http.Handler
	config *flowConfig // nil: only so many requests at a time, whoever sends them
	debug  http.Handler

	reading, writing atomic.Int64 // requests that it let in and that are not long-running
}

// flowDebugPath is where the state of levels, queues and requests can be read.
const flowDebugPath = "/debug/api_priority_and_fairness"

func newGate(s *Server) *gate {
	flowmetrics.Register() // the filter wants them to be there
	inside := http.HandlerFunc(s.inside)
	long := func(_ *http.Request, info *request.RequestInfo) bool { return longRunning(info) }
	if !s.PriorityAndFairness {
		return &gate{Handler: filters.WithMaxInFlightLimit(inside, s.MaxInflight, s.MaxMutatingInflight, long), debug: http.HandlerFunc(wire.NotFound)}
	}
	config := newFlowConfig(s.Store)
	controller := flowcontrol.NewTestable(flowcontrol.TestableConfig{ // New's values, but for FoundToDangling
		Name: "Controller", Clock: eventclock.Real{}, QueueSetFactory: queueset.NewQueueSetFactory(eventclock.Real{}),
		ReqsGaugeVec: flowmetrics.PriorityLevelConcurrencyGaugeVec, ExecSeatsGaugeVec: flowmetrics.PriorityLevelExecutionSeatsGaugeVec,
		AsFieldManager: flowcontrol.ConfigConsumerAsFieldManager, ServerConcurrencyLimit: s.MaxInflight + s.MaxMutatingInflight,
		InformerFactory: flowInformers{flowConfig: config}, FlowcontrolClient: noFlowStatus{}, FoundToDangling: config.digesting,
	})
	config.start = sync.OnceFunc(func() {
		s.running.Add(1) // Shutdown waits, so that the controller does not log after the server has stopped
		go func() {
			defer s.running.Add(-1)
			_ = controller.Run(s.stopping.Done()) // fails only if the server stops first
		}()
	})
	estimate := flowrequest.NewWorkEstimator(newFlowSizes(s).get, controller.GetInterestedWatchCount,
		flowrequest.DefaultWorkEstimatorConfig(), controller.GetMaxSeats)
	debug := mux.NewPathRecorderMux("flowcontrol")
	controller.Install(debug)
	return &gate{
		Handler: filters.WithPriorityAndFairness(inside, long, controller, estimate, s.RequestTimeout/4),
		config:  config, debug: debug,
	}
}

// pass lets a request through, now or when it is its turn, or answers it with 429.
func (g *gate) pass(s *Server, w *writer, req *http.Request, info *request.RequestInfo) {
	if g.config != nil {
		if err := g.config.current(req.Context()); err != nil {
			s.Logger.Warn("failed to reload FlowSchemas; using the previous ones", "error", err)
		}
	}
	g.ServeHTTP(w, req)
	if !w.inside {
		s.metrics.dropped(info, req)
	}
}

// count counts a request as under way until the function it gives is called.
func (g *gate) count(info *request.RequestInfo) (leave func()) {
	n := &g.writing
	switch info.Verb {
	case "get", "list", "watch":
		n = &g.reading
	}
	n.Add(1)
	return func() { n.Add(-1) }
}
