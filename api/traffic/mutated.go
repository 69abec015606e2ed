package traffic

// MutatedHeader is the response header with the fields that webhooks, admission policies and LimitRanges changed.
// The body alone does not tell them from defaults. Its value is paths such as spec.containers.1, escaped as in a URL
// and separated by spaces.
const MutatedHeader = "Kuberow-Mutated"
