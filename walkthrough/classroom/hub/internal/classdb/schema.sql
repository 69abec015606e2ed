-- The state of one class. The hub locks the file while it runs; afterwards any SQLite tool can read it.
-- Times are Unix seconds. This is version 1; additions.sql and version2.sql extend it.

PRAGMA application_id = 0x6b726363; -- "krcc"
PRAGMA user_version = 1;

-- The class itself, in one row.
CREATE TABLE class (
  code        TEXT NOT NULL,             -- what students enter to join
  teacher_key TEXT NOT NULL,             -- the secret in the teacher's link
  enrolling   INTEGER NOT NULL DEFAULT 1 -- whether new students can join
) STRICT;

-- Work that the teacher has assigned. The playground is the first.
CREATE TABLE assignment (
  id     INTEGER PRIMARY KEY,
  kind   TEXT NOT NULL,              -- lesson, lab, drill, admin-drill or playground
  name   TEXT NOT NULL,              -- a lesson's number, a drill's seed, or the name of a lab or folder
  open   INTEGER NOT NULL DEFAULT 1, -- whether students can work on it and submit it
  source BLOB,                       -- the teacher's own lesson or lab, as a zip file
  UNIQUE (kind, name)
) STRICT;

INSERT INTO assignment (id, kind, name) VALUES (1, 'playground', 'playground');

-- Everyone who has joined or was imported.
CREATE TABLE student (
  id         INTEGER PRIMARY KEY AUTOINCREMENT, -- never reused
  name       TEXT NOT NULL,                     -- as entered; gradebooks are matched against it
  key        TEXT NOT NULL UNIQUE,              -- the secret in the student's personal link
  assignment INTEGER NOT NULL REFERENCES assignment, -- what the student works on
  container  TEXT NOT NULL DEFAULT '',          -- the name of the container that may hold newer work than table work
  progress   TEXT NOT NULL DEFAULT '{}',        -- the position in the assignment at the last save, as JSON
  active_at  INTEGER NOT NULL,                  -- the last input before that save; 0 if the student never came
  help_at    INTEGER NOT NULL DEFAULT 0,        -- when the student asked for help; 0 if not waiting
  question   TEXT NOT NULL DEFAULT ''           -- what about
) STRICT;

-- The saved home directory of a student for one assignment, with its cluster.
CREATE TABLE work (
  student    INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
  assignment INTEGER NOT NULL REFERENCES assignment,
  home       BLOB NOT NULL, -- a compressed tar file, which the student controls
  PRIMARY KEY (student, assignment)
) STRICT;

-- The latest submissions of each student for each assignment.
CREATE TABLE submission (
  id          INTEGER PRIMARY KEY AUTOINCREMENT, -- in the order of arrival
  student     INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
  assignment  INTEGER NOT NULL REFERENCES assignment,
  checksum    TEXT NOT NULL,    -- SHA-256 of file
  received_at INTEGER NOT NULL, -- when the hub stored it
  result      TEXT,             -- as in kuberow lab grade --json; NULL until it is graded
  points      REAL,             -- that it earned
  maximum     REAL,             -- that it could earn; 0 if it could not be graded
  note        TEXT,             -- the first failing criterion, or why it could not be graded
  file        BLOB NOT NULL,    -- what kuberow lab grade reads
  UNIQUE (student, assignment, checksum)
) STRICT;

-- The newest submissions, without their files. The hub's exports have the scores that count.
CREATE VIEW latest_submission AS
SELECT max(id) AS id, student, assignment, received_at, result, points, maximum, note
FROM submission GROUP BY student, assignment;
