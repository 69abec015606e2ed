package workspace

// Progress is a student's position in an assignment.
type Progress struct {
	Step    int    `json:"step"`  // completed commands of a lesson
	Steps   int    `json:"steps"` // all commands before its exercise
	Passed  int    `json:"passed"`
	Checks  int    `json:"checks"`
	Failing string `json:"failing"` // the first failing check, or the command that a lesson waits for
	Hints   int    `json:"hints"`
	Solved  bool   `json:"solved"`
}

// Status is what the exercise shows beside the terminal.
type Status struct {
	Progress
	Version    string   `json:"version"`    // changes with any other field
	Cluster    string   `json:"cluster"`    // changes when the cluster is restarted or replaced
	Pane       []string `json:"pane"`       // the text so far, as HTML that the browser must sanitize
	Guessing   bool     `json:"guessing"`   // the lesson waits for a guess
	Actions    []string `json:"actions"`    // what the page offers buttons for
	Submission string   `json:"submission"` // SHA-256 of the latest submission
	Aids       []Aid    `json:"aids"`       // the latest AidsReported
	Checklist  []Check  `json:"checklist"`  // as last evaluated
	CheckedAt  int64    `json:"checkedAt"`  // when that was, in Unix seconds; 0 if unknown
	NoSolution string   `json:"noSolution"` // why the action solution would show none now
	Draft      string   `json:"draft"`      // the file for which a command such as kubectl edit waits, if any
}

// Check is one condition of the exercise.
type Check struct {
	Fact   string `json:"fact"`
	Passed bool   `json:"passed"`
	Seen   string `json:"seen"` // why it fails; the page folds the lines after the first
}

// Aid is a hint, a solution or a restart. The hub records it, because a student can erase the container's own count.
type Aid struct {
	ID   string  `json:"id"` // random
	Kind AidKind `json:"kind"`
}

// AidKind is stored in class.db.
type AidKind string

// The kinds of Aid.
const Hint, Solution, Restart AidKind = "hint", "solution", "restart"

// AidsReported is far more than a student can use between two requests of the hub.
const AidsReported = 50
