package dbfile

// HistorySetting names the row of the setting table that exists while history begins before compact_revision.
// Between the two, only heartbeats have been deleted.
const HistorySetting = "history-revision"

// LessonSetupSetting names the row of the setting table that has the last revision of a lesson's setup.
const LessonSetupSetting = "lesson-setup-revision"

// OldestRevision is an SQL expression over the store table: the oldest revision at which kv has all objects. The API
// cannot read that far back, because a watch must not skip any change.
const OldestRevision = `coalesce((SELECT value + 0 FROM setting WHERE name = 'history-revision'), compact_revision)`

// RealNodesSource is what a fork of a cluster with real nodes records as the source of its objects.
const RealNodesSource = "a cluster with real nodes"

// IsLab is an SQL expression that is true in a student's lab, whose grader needs every revision.
const IsLab = `EXISTS (SELECT 1 FROM kv WHERE key = '/registry/configmaps/kube-public/lab'
	AND iif(json_valid(value), value ->> '$.data.student' IS NOT NULL, 0))`
