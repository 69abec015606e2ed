package scheduler

import "math"

// scores accumulates the weighted scores of the nodes that fit one pod. The three slices are parallel.
type scores struct {
	nodes      []*nodeState
	total, raw []float64
}

// scorer returns a node's raw score. NaN gives the node no points, and leaves it out of the normalization.
type scorer func(*nodeState) float64

// normalizer maps a raw score to the range from 0 to 100, given the least and the greatest of all nodes.
type normalizer func(raw, least, greatest float64) float64

func (s scores) add(weight float64, normalize normalizer, score scorer) {
	least := math.Inf(1)
	greatest := math.Inf(-1)
	for i, n := range s.nodes {
		raw := score(n)
		s.raw[i] = raw
		if raw < least { // unlike min, this skips NaN
			least = raw
		}
		if raw > greatest {
			greatest = raw
		}
	}
	previous := math.NaN() // most nodes have the same raw score as their neighbor
	points := 0.0
	for i, raw := range s.raw {
		if raw != previous {
			if math.IsNaN(raw) {
				continue
			}
			previous = raw
			points = weight * normalize(raw, least, greatest)
		}
		s.total[i] += points
	}
}

// Raw scores are whole numbers, so max(x, 1) below only prevents a division by zero.

func unchanged(raw, _, _ float64) float64 { return raw }

func moreIsBetter(raw, _, greatest float64) float64 {
	return math.Floor(highest * raw / max(greatest, 1))
}

func fewerIsBetter(raw, least, greatest float64) float64 {
	return highest - moreIsBetter(raw, least, greatest)
}

// strictlyFewer does not round, so that a difference of one pod always counts.
func strictlyFewer(raw, _, greatest float64) float64 { return highest * (1 - raw/max(greatest, 1)) }

// withinRange accepts negative scores. The best node gets 100 and the worst 0, however close they are.
func withinRange(raw, least, greatest float64) float64 {
	return math.Floor(highest * ((raw - least) / max(greatest-least, 1)))
}

// lessCrowded gives the emptiest node 100. The fuller all nodes are, the less their differences count.
func lessCrowded(raw, least, greatest float64) float64 {
	return highest - math.Ceil(highest*(raw-least)/max(greatest, 1))
}
