package exercise

// Edition tells the versions of one exercise apart. It is empty for a kind whose text cannot be edited.
type Edition struct {
	Text     string // changes with anything that students read
	Identity string // changes only if saved work cannot resume; empty if it always can
}

// successor is an exercise whose saved work may record only the Text of its edition, as a lesson's did in d4a9d98.
type successor interface {
	withEarlierText(text string) Exercise
}

// WithEarlierText returns an exercise that also resumes and grades the work that was saved for an earlier edition.
// text is empty, or the Text of an edition that has the same Identity as e.
func WithEarlierText(e Exercise, text string) Exercise {
	if s, ok := e.(successor); ok && text != "" {
		return s.withEarlierText(text)
	}
	return e
}
