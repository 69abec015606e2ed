package sqlquery

import (
	"math"
	"strconv"
)

// FormatReal returns the shortest text that identifies a number. Only a very large or small one gets an exponent.
func FormatReal(number float64) string {
	if size := math.Abs(number); size >= 1e-6 && size < 1e21 {
		return strconv.FormatFloat(number, 'f', -1, 64)
	}
	return strconv.FormatFloat(number, 'g', -1, 64)
}
