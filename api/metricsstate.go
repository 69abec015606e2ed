package api

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// What is true at the moment of asking is collected then, and costs nothing before.

var (
	inflightDesc = prometheus.NewDesc("apiserver_current_inflight_requests",
		"Number of active requests that count toward the in-flight limits.", []string{"request_kind"}, nil)
	objectsDesc = prometheus.NewDesc("apiserver_resource_objects",
		"Objects in the store, by kind.", []string{"group", "resource"}, nil)
	oldObjectsDesc = prometheus.NewDesc("apiserver_storage_objects",
		"Number of stored objects, by resource. Prefer apiserver_resource_objects.", []string{"resource"}, nil)
	sizeDesc = prometheus.NewDesc("apiserver_storage_size_bytes",
		"Size of the database file in bytes.", []string{"storage_cluster_id"}, nil)
	buildDesc = prometheus.NewDesc("kubernetes_build_info",
		"Always 1; the labels describe the server version.",
		[]string{"major", "minor", "git_version", "git_commit", "git_tree_state", "build_date", "go_version", "compiler", "platform"}, nil)
	unavailableDesc = prometheus.NewDesc("aggregator_unavailable_apiservice",
		"1 for an APIService whose condition Available is not True, 0 for the others.", []string{"name"}, nil)
	auditDesc = prometheus.NewDesc("apiserver_audit_event_total", "Number of audit events sent to the log.", nil, nil)
	auditFail = prometheus.NewDesc("apiserver_audit_error_total", "Audit events that could not be written.", []string{"plugin"}, nil)
)

// stateCollector reads the server's and the store's state.
type stateCollector struct{ s *Server }

// Describe implements prometheus.Collector.
func (c stateCollector) Describe(out chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{inflightDesc, objectsDesc, oldObjectsDesc, sizeDesc, buildDesc, unavailableDesc, auditDesc, auditFail} {
		out <- d
	}
}

// Collect implements prometheus.Collector.
func (c stateCollector) Collect(out chan<- prometheus.Metric) {
	gauge := func(d *prometheus.Desc, v float64, labels ...string) {
		out <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
	gauge(inflightDesc, float64(c.s.gate.reading.Load()), "readOnly")
	gauge(inflightDesc, float64(c.s.gate.writing.Load()), "mutating")
	v := Version()
	gauge(buildDesc, 1, v.Major, v.Minor, v.GitVersion, v.GitCommit, v.GitTreeState, v.BuildDate, v.GoVersion, v.Compiler, v.Platform)
	written, failed := c.s.Audit.counts()
	out <- prometheus.MustNewConstMetric(auditDesc, prometheus.CounterValue, float64(written))
	out <- prometheus.MustNewConstMetric(auditFail, prometheus.CounterValue, float64(failed), "log")
	if err := errors.Join(c.objects(gauge), c.apiServices(gauge)); err != nil {
		c.s.Logger.Warn("failed to collect storage metrics", "error", err)
	}
}

func (c stateCollector) apiServices(gauge func(*prometheus.Desc, float64, ...string)) error {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	var found []struct {
		Name string
		Away float64
	}
	err := c.s.Store.Reader().SelectContext(ctx, &found, `
		SELECT live.name, NOT EXISTS (
			SELECT 1 FROM json_each(kv.value, '$.status.conditions') AS c
			WHERE json_extract(c.value, '$.type') = 'Available' AND json_extract(c.value, '$.status') = 'True') AS away
		FROM live JOIN kv USING (id)
		WHERE live.key >= '/registry/apiregistration.k8s.io/apiservices/' AND live.key < '/registry/apiregistration.k8s.io/apiservices0'`)
	for _, s := range found {
		gauge(unavailableDesc, s.Away, s.Name)
	}
	return err
}

func (c stateCollector) objects(gauge func(*prometheus.Desc, float64, ...string)) error {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	db := c.s.Store.Reader()
	rows, err := db.QueryContext(ctx, `SELECT api_group, resource, count(*) FROM live GROUP BY api_group, resource`)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		var group, resource sql.NullString
		var n float64
		if err := rows.Scan(&group, &resource, &n); err != nil {
			return err
		}
		if resource.String == "" {
			continue // a key that is no object
		}
		gauge(objectsDesc, n, group.String, resource.String)
		name := resource.String
		if group.String != "" {
			name += "." + group.String
		}
		gauge(oldObjectsDesc, n, name)
	}
	if err := rows.Err(); err != nil {
		return err
	}
	var bytes float64
	if err := db.QueryRowContext(ctx, `SELECT page_count * page_size FROM pragma_page_count, pragma_page_size`).Scan(&bytes); err != nil {
		return err
	}
	gauge(sizeDesc, bytes, "0")
	return nil
}
