package sqlhelp

// OldViews is the warning for a file whose views another release installed. Only a server updates them.
const OldViews = "this file's views are not this kuberow's. Those of an older release can give wrong answers, " +
	"such as taking what an import lacks for absent. To update them, start kuberow serve on its data directory."
