package kinds

// Finally registers f to run when the current attempt to create or update the object ends, whatever its outcome.
//
// Deprecated: Use Strategy.Reserves, which claims a value in the object's own transaction.
func (c *Context) Finally(f func()) { c.atEnd = append(c.atEnd, f) }

// End runs the functions registered with Finally. The API server calls it after each attempt.
func (c *Context) End() {
	for _, f := range c.atEnd {
		f()
	}
	c.atEnd = nil
}
