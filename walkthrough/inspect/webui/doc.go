// Package webui shows a running cluster in a browser: what one command line caused, as a picture that grows while you type.
//
// Purpose: the ripple, the cluster and the log at one revision, which can be any that is kept. Why this shape: the server folds rows
// into lines, as it does for the terminal, and keeps no state about a browser; a browser learns by server-sent events how far the
// cluster is, and asks for what it shows. Every answer belongs to a revision, so thirty browsers share one, and a page that was saved to
// a file asks itself. There is one file for each question: feed (how far), ripple, state, row, entry, sql; logs asks the other members. The
// hardest part: nothing may be missing between two events, also for a laptop that slept; an event says where it begins, and a browser that
// was away gets all since then as one.
//
// What can be lost: nothing. The page writes nothing, and no answer holds a Secret's value.
package webui
