package sqlstore

// PastQuery lets a test look at the plan of a read at an old revision.
func PastQuery(q Query) (string, []any) {
	st, err := pastStatement(&q)
	if err != nil {
		panic(err)
	}
	return st.with + `SELECT ` + listColumns + ` ` + st.from + st.end, st.args
}

// Forget empties the memory of lists.
func (s *Store) Forget() {
	s.newest.mu.Lock()
	defer s.newest.mu.Unlock()
	s.newest.byID = newNewest(s.newest.limit).byID
}
