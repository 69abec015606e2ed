-- Turns schema.sql's version 1 into version 2, which adds the grade record and the roster. An earlier hub must not
-- open the result: it would admit removed students, and ignore due dates and exams. A time of 0 means none.

PRAGMA user_version = 2;

ALTER TABLE class ADD COLUMN path   TEXT NOT NULL DEFAULT '';       -- where this file was last opened
ALTER TABLE class ADD COLUMN label  TEXT NOT NULL DEFAULT '';       -- of the containers that were started from there
ALTER TABLE class ADD COLUMN cookie TEXT NOT NULL DEFAULT '';       -- ends the names of the class's cookies
ALTER TABLE class ADD COLUMN counts TEXT NOT NULL DEFAULT 'latest'; -- for new assignments

ALTER TABLE assignment ADD COLUMN opens_at  INTEGER NOT NULL DEFAULT 0;
ALTER TABLE assignment ADD COLUMN due_at    INTEGER NOT NULL DEFAULT 0;
ALTER TABLE assignment ADD COLUMN time_zone TEXT NOT NULL DEFAULT '';       -- in which the teacher entered those
ALTER TABLE assignment ADD COLUMN counts    TEXT NOT NULL DEFAULT 'latest'; -- or 'best'
ALTER TABLE assignment ADD COLUMN released  INTEGER NOT NULL DEFAULT 1;     -- whether students see their scores
ALTER TABLE assignment ADD COLUMN exam      INTEGER NOT NULL DEFAULT 0;
ALTER TABLE assignment ADD COLUMN minutes   INTEGER NOT NULL DEFAULT 0;     -- an exam's time limit per student
UPDATE assignment SET released = 0 WHERE kind = 'lab'; -- an upgrade must not reveal a lab's criteria

-- work_name is the name inside the student's work. It survives renaming, because a lab's folder and objects follow it.
ALTER TABLE student ADD COLUMN work_name  TEXT NOT NULL DEFAULT '';
ALTER TABLE student ADD COLUMN email      TEXT NOT NULL DEFAULT '';
ALTER TABLE student ADD COLUMN login      TEXT NOT NULL DEFAULT '';
ALTER TABLE student ADD COLUMN number     TEXT NOT NULL DEFAULT '';
ALTER TABLE student ADD COLUMN removed_at INTEGER NOT NULL DEFAULT 0;
UPDATE student SET work_name = name;

CREATE TABLE assistant (
  id    INTEGER PRIMARY KEY AUTOINCREMENT,
  name  TEXT NOT NULL,
  login TEXT NOT NULL,       -- for single sign-on; may be empty
  key   TEXT NOT NULL UNIQUE -- the secret in the assistant's link
) STRICT;

-- What the hub knows about one student and assignment. Starting over does not change it.
CREATE TABLE record (
  student       INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
  assignment    INTEGER NOT NULL REFERENCES assignment,
  started       INTEGER NOT NULL DEFAULT 0, -- whether the student has opened it
  started_at    INTEGER NOT NULL DEFAULT 0, -- unknown for work from version 1
  uncollected   INTEGER NOT NULL DEFAULT 0, -- whether a container was started since the last collection
  collected_at  INTEGER NOT NULL DEFAULT 0,
  extended_to   INTEGER NOT NULL DEFAULT 0, -- the student's own due date
  after_close   INTEGER NOT NULL DEFAULT 0, -- whether that was granted after the teacher last closed the assignment
  extra_minutes INTEGER NOT NULL DEFAULT 0, -- in an exam
  points        REAL NOT NULL DEFAULT 0,    -- replaces the score, unless maximum is 0
  maximum       REAL NOT NULL DEFAULT 0,
  comment       TEXT NOT NULL DEFAULT '',
  graded_by     TEXT NOT NULL DEFAULT '',   -- who entered the last three
  PRIMARY KEY (student, assignment)
) STRICT;

INSERT INTO record (student, assignment, started, uncollected)
SELECT student, assignment, 1, open FROM (
  SELECT student, assignment FROM work
  UNION SELECT student, assignment FROM submission
  UNION SELECT id, assignment FROM student WHERE container <> ''
) JOIN assignment ON assignment.id = assignment WHERE kind <> 'playground';

-- Each hint, solution and restart.
CREATE TABLE aid (
  student    INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
  assignment INTEGER NOT NULL REFERENCES assignment,
  kind       TEXT NOT NULL,
  id         TEXT NOT NULL, -- a container reports an aid many times
  at         INTEGER NOT NULL,
  PRIMARY KEY (student, assignment, kind, id)
) STRICT;

-- The work of a stopped container in the form of a submission, so that collecting it needs no container.
CREATE TABLE snapshot (
  student    INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
  assignment INTEGER NOT NULL REFERENCES assignment,
  file       BLOB NOT NULL,
  PRIMARY KEY (student, assignment)
) STRICT;

-- More columns of submission. There they would follow the file, which SQLite would have to read to reach them.
CREATE TABLE submission_detail (
  id             INTEGER PRIMARY KEY REFERENCES submission ON DELETE CASCADE,
  collected      INTEGER NOT NULL DEFAULT 0, -- by the hub, and not submitted by the student
  after_solution INTEGER NOT NULL DEFAULT 0, -- whether the student had viewed the solution, in any attempt
  marks          TEXT                        -- hashes that reveal copies, as JSON; NULL until the grader has read it
) STRICT;

INSERT INTO submission_detail (id) SELECT id FROM submission;
