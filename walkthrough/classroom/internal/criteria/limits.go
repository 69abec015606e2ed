package criteria

// The limits of lab.yaml, after its aliases are expanded. docs/limits.md states them.
const (
	maxCriteria = 10_000
	maxValues   = 5_000 // in one criterion
	maxKinds    = 20    // of one expected object
	maxDepth    = 100
	maxName     = 1_000 // bytes of a criterion's name, or of a key
	maxText     = 64 << 10
)

// checkLimits comes before any other check, so that none does much work or quotes a huge text.
func checkLimits(entry *node) error {
	values := 0
	var visit func(n *node, depth int) error
	visit = func(n *node, depth int) error {
		values++
		switch {
		case values > maxValues:
			return entry.errorf("a criterion can have at most %d values", maxValues)
		case depth > maxDepth:
			return n.errorf("a criterion can be nested at most %d levels deep", maxDepth)
		case len(n.text) > maxText:
			return n.errorf("a text can have at most %d KiB", maxText>>10)
		}
		for _, item := range n.items {
			if err := visit(item, depth+1); err != nil {
				return err
			}
		}
		for _, key := range n.keys() {
			if len(key) > maxName {
				return n.fields[key].errorf("the name of a field can have at most %d bytes", maxName)
			}
			if err := visit(n.fields[key], depth+1); err != nil {
				return err
			}
		}
		return nil
	}
	if name := entry.at("name"); len(name.literal()) > maxName {
		return name.errorf("the name of a criterion can have at most %d bytes", maxName)
	}
	return visit(entry, 0)
}
