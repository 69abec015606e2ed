package podspec

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
)

// The real-time signals, as the GNU C library numbers them.
const (
	firstRealTime = 34
	lastRealTime  = 64
)

var signalNumbers = sync.OnceValue(func() map[corev1.Signal]int {
	numbers := map[corev1.Signal]int{corev1.SIGRTMIN: firstRealTime, corev1.SIGRTMAX: lastRealTime}
	for i, names := range strings.Fields(`HUP INT QUIT ILL TRAP ABRT,IOT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT
		CHLD,CLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO,POLL PWR SYS`) {
		for name := range strings.SplitSeq(names, ",") {
			numbers[corev1.Signal("SIG"+name)] = i + 1
		}
	}
	for n := firstRealTime + 1; n < lastRealTime; n++ {
		name := "SIGRTMIN+" + strconv.Itoa(n-firstRealTime)
		if lastRealTime-n < n-firstRealTime {
			name = "SIGRTMAX-" + strconv.Itoa(lastRealTime-n)
		}
		numbers[corev1.Signal(name)] = n
	}
	return numbers
})

// Signals returns the values that lifecycle.stopSignal can have on Linux, sorted by name.
func Signals() []corev1.Signal { return slices.Sorted(maps.Keys(signalNumbers())) }

// SignalNumber returns a signal's number on Linux, or 0 for an unknown name.
func SignalNumber(s corev1.Signal) int { return signalNumbers()[s] }
