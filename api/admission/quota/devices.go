package quota

import (
	corev1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// addDevices charges a claim, for each DeviceClass, with the most devices that it could be allocated.
func addDevices(out corev1.ResourceList, claim *resourcev1.ResourceClaim) {
	for _, request := range claim.Spec.Devices.Requests {
		most := map[string]int64{} // only one alternative is allocated
		if r := request.Exactly; r != nil {
			most[r.DeviceClassName] = deviceCount(r.AllocationMode, r.Count)
		}
		for _, r := range request.FirstAvailable {
			most[r.DeviceClassName] = max(most[r.DeviceClassName], deviceCount(r.AllocationMode, r.Count))
		}
		for class, count := range most {
			name := corev1.ResourceName(class + corev1.ResourceClaimsPerClass)
			total := out[name] // a Quantity does not overflow
			total.Add(*resource.NewQuantity(count, resource.DecimalSI))
			out[name] = total
		}
	}
}

func deviceCount(mode resourcev1.DeviceAllocationMode, count int64) int64 {
	if mode == resourcev1.DeviceAllocationModeAll {
		return resourcev1.AllocationResultsMaxSize
	}
	return count
}
