package admission

// EventRateLimit bounds the rate of writes to core Events with token buckets: one for the server, or one for each
// namespace, user, or source and object.

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	utilerrors "k8s.io/apimachinery/pkg/util/errors"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/client-go/util/flowcontrol"
	"k8s.io/utils/lru"
)

const defaultBuckets = 4096

// bucketKeys has, for each type of limit, the function that chooses an event's bucket.
var bucketKeys = map[string]func(*Attributes, *corev1.Event) string{
	"Server":    func(*Attributes, *corev1.Event) string { return "" },
	"Namespace": func(a *Attributes, _ *corev1.Event) string { return a.Namespace },
	"User": func(a *Attributes, _ *corev1.Event) string {
		if a.User == nil {
			return ""
		}
		return a.User.GetName()
	},
	"SourceAndObject": func(_ *Attributes, e *corev1.Event) string {
		o := e.InvolvedObject
		return e.Source.Component + e.Source.Host + o.Kind + o.Namespace + o.Name + string(o.UID) + o.APIVersion
	},
}

type eventLimit struct {
	Type                  string
	QPS, Burst, CacheSize int32
	buckets               *lru.Cache
}

type eventLimits struct {
	Limits []eventLimit
	clock  passiveClock
	mu     sync.Mutex // makes finding or creating a bucket atomic
}

func eventRateLimit(clock passiveClock) Plugin {
	l := &eventLimits{clock: clock}
	return Plugin{Name: "EventRateLimit", configure: l.configure, Validate: l.validate}
}

func (l *eventLimits) configure(data []byte) error {
	if data == nil {
		return errNoConfig
	}
	if err := decodeConfig(data, "eventratelimit", l); err != nil {
		return err
	}
	var errs field.ErrorList
	if len(l.Limits) == 0 {
		errs = append(errs, field.Invalid(field.NewPath("limits"), l.Limits, "must not be empty"))
	}
	for i, limit := range l.Limits {
		path := field.NewPath("limits").Index(i)
		if bucketKeys[limit.Type] == nil {
			errs = append(errs, field.NotSupported(path.Child("type"), limit.Type,
				slices.Sorted(maps.Keys(bucketKeys))))
		}
		if limit.Burst <= 0 {
			errs = append(errs, field.Invalid(path.Child("burst"), limit.Burst, "must be positive"))
		}
		if limit.QPS <= 0 {
			errs = append(errs, field.Invalid(path.Child("qps"), limit.QPS, "must be positive"))
		}
		if limit.CacheSize < 0 && limit.Type != "Server" {
			errs = append(errs, field.Invalid(path.Child("cacheSize"), limit.CacheSize, "must not be negative"))
		}
		l.Limits[i].buckets = lru.New(int(cmp.Or(max(limit.CacheSize, 0), defaultBuckets)))
	}
	return errs.ToAggregate()
}

// validate takes a token from each bucket, even if another is empty.
func (l *eventLimits) validate(a *Attributes) error {
	event, ok := a.Object.(*corev1.Event)
	if !ok || a.DryRun || a.Resource.Group != "" { // upstream does not limit events.k8s.io
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	var errs []error
	for _, limit := range l.Limits {
		key := bucketKeys[limit.Type](a, event)
		bucket, ok := limit.buckets.Get(key)
		if !ok {
			bucket = flowcontrol.NewTokenBucketPassiveRateLimiterWithClock(
				float32(limit.QPS), int(limit.Burst), l.clock)
			limit.buckets.Add(key, bucket)
		}
		if !bucket.(flowcontrol.PassiveRateLimiter).TryAccept() {
			errs = append(errs, fmt.Errorf("limit reached on type %s for key %s", limit.Type, key))
		}
	}
	if len(errs) > 0 {
		return apierrors.NewTooManyRequestsError(utilerrors.NewAggregate(errs).Error())
	}
	return nil
}
