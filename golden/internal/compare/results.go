package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
	"time"
)

// results holds everything that the report and the chart need, so that both can be rendered again without measuring.
type results struct {
	Date     string          `json:"date"`
	Machine  string          `json:"machine"`
	Sizes    []int           `json:"sizes"` // ascending
	Settings settings        `json:"settings"`
	Systems  []systemResults `json:"systems"` // kuberow is first, if it was measured
}

// settings holds the flags that set the length of each test.
type settings struct {
	Writes  int           `json:"writes"`
	Gets    int           `json:"gets"`
	Lists   int           `json:"lists"`
	Changes int           `json:"changes"`
	Starts  int           `json:"starts"`
	Idle    time.Duration `json:"idleNanoseconds"`
}

type systemResults struct {
	Name       string         `json:"name"`
	Versions   string         `json:"versions"`
	Durability string         `json:"durability"`
	Values     map[int]values `json:"values"` // by size
}

// values maps a metric's ID to its value, in the metric's unit.
type values map[string]float64

func (r *results) write(path string) error {
	data, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(path, append(data, '\n'), 0o644)
}

func readResults(path string) (*results, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	r := new(results)
	if err = json.Unmarshal(data, r); err == nil {
		err = r.validate()
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return r, nil
}

func (r *results) validate() error {
	if len(r.Sizes) == 0 || len(r.Systems) == 0 {
		return errors.New("no results")
	}
	for _, s := range r.Systems {
		for _, size := range r.Sizes {
			for _, m := range r.metrics() {
				if s.Values[size][m.id] <= 0 {
					return fmt.Errorf("no %s result for %s with %s", m.id, s.Name, pods(size))
				}
			}
		}
	}
	return nil
}

// metrics returns the metrics that were measured.
func (r *results) metrics() []metric {
	return slices.DeleteFunc(slices.Clone(allMetrics), func(m metric) bool {
		return r.Settings.Starts == 0 && (m == startEmpty || m == restart)
	})
}

// hasRatios reports whether both kuberow and a peer were measured.
func (r *results) hasRatios() bool { return len(r.Systems) > 1 && r.Systems[0].Name == kuberow }

// ratio compares kuberow with the better peer. Above 1, kuberow is better.
func (r *results) ratio(m metric, size int) float64 {
	best := math.Inf(1)
	for _, peer := range r.Systems[1:] {
		best = min(best, peer.cost(m, size))
	}
	return best / r.Systems[0].cost(m, size)
}

// cost returns a value for which less is better. A rate becomes the time for one request per pod.
func (s systemResults) cost(m metric, size int) float64 {
	if m.unit == perSecond {
		return float64(size) / s.Values[size][m.id]
	}
	return s.Values[size][m.id]
}
