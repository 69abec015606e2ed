package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"kuberow/hack/figures"
)

// results holds everything that the report and the chart need, so that both can be rendered again without measuring.
type results struct {
	figures.Origin
	Command  string          `json:"command"`
	Sizes    []int           `json:"sizes"` // ascending
	Settings settings        `json:"settings"`
	Systems  []systemResults `json:"systems"` // kuberow is first, if it was measured
	Releases []systemResults `json:"releases,omitempty"`

	brief bool // omits detailedMetrics
}

// settings holds the flags that set the length of each test.
type settings struct {
	Rounds  int           `json:"rounds"`
	Writes  int           `json:"writes"`
	Gets    int           `json:"gets"`
	Lists   int           `json:"lists"`
	Changes int           `json:"changes"`
	Starts  int           `json:"starts"`
	Idle    time.Duration `json:"idleNanoseconds"`
}

type systemResults struct {
	Name       string           `json:"name"`
	Versions   string           `json:"versions"`
	Durability string           `json:"durability"`
	Rounds     map[int][]values `json:"rounds"` // by size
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
	if len(r.Sizes) == 0 || len(r.Systems) == 0 || r.Settings.Rounds < 1 {
		return errors.New("no results")
	}
	for _, s := range slices.Concat(r.Systems, r.Releases) {
		for _, size := range r.Sizes {
			for _, m := range r.metrics(size) {
				if all := s.samples(m, size); len(all) != r.Settings.Rounds || slices.Min(all) <= 0 {
					return fmt.Errorf("no %s result for %s with %s", m.id, s.Name, pods(size))
				}
			}
		}
	}
	return nil
}

// metrics returns the metrics that were measured at a size. Those of an empty cluster belong to the first size.
func (r *results) metrics(size int) []metric {
	return slices.DeleteFunc(slices.Clone(allMetrics), func(m metric) bool {
		if r.brief && slices.Contains(detailedMetrics, m) {
			return true
		}
		needsStarts := m == startEmpty || m == restart
		if needsStarts && r.Settings.Starts == 0 {
			return true
		}
		ofEmptyCluster := m == startEmpty || m == memoryIdle
		return size != r.Sizes[0] && ofEmptyCluster
	})
}

// hasRatios reports whether both kuberow and a peer were measured.
func (r *results) hasRatios() bool { return len(r.Systems) > 1 && r.Systems[0].Name == kuberow }

// ratios compares kuberow with the better peer of each round. Above 1, kuberow is better.
func (r *results) ratios(m metric, size int) samples {
	var ratios samples
	for round, own := range r.Systems[0].samples(m, size) {
		var peers samples
		for _, peer := range r.Systems[1:] {
			peers = append(peers, peer.Rounds[size][round][m.id])
		}
		if m.unit == perSecond {
			ratios = append(ratios, own/slices.Max(peers))
		} else {
			ratios = append(ratios, slices.Min(peers)/own)
		}
	}
	return ratios
}

// samples holds one value per round.
type samples []float64

func (s systemResults) samples(m metric, size int) samples {
	var all samples
	for _, round := range s.Rounds[size] {
		all = append(all, round[m.id])
	}
	return all
}

func (s samples) median() float64 {
	sorted := slices.Sorted(slices.Values(s))
	return (sorted[(len(s)-1)/2] + sorted[len(s)/2]) / 2
}

// String returns the median and, if there are several rounds, the range.
func (s samples) String() string {
	text := formatNumber(s.median())
	if len(s) > 1 {
		text += fmt.Sprintf(" (%s to %s)", formatNumber(slices.Min(s)), formatNumber(slices.Max(s)))
	}
	return text
}
