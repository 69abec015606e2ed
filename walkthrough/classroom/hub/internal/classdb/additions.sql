-- Tables that were added to schema.sql without a new version, because an earlier hub can ignore them.
-- The hub creates them when it opens a file.

-- The flags of the last start, in at most one row. The next start uses those that it is not given.
CREATE TABLE IF NOT EXISTS class_flags (
  id    INTEGER PRIMARY KEY CHECK (id = 1),
  flags TEXT NOT NULL -- JSON: the values that differ from their default; of a file, only the path
) STRICT;

-- The first text that the teacher replaced by assigning the same name again. Work that d4a9d98 saved names only that
-- text's checksum. With this row, it still resumes and keeps its grade if the edit changed only prose.
CREATE TABLE IF NOT EXISTS replaced_text (
  assignment INTEGER PRIMARY KEY REFERENCES assignment,
  checksum   TEXT NOT NULL, -- of the text, prose included
  identity   TEXT NOT NULL  -- of its setup, steps and checks
) STRICT;

-- What each argument of the command line held when it was last given, so that repeating it changes nothing. The upload
-- that created an assignment has a row too.
CREATE TABLE IF NOT EXISTS assignment_origin (
  assignment INTEGER NOT NULL REFERENCES assignment,
  place      TEXT NOT NULL,    -- SHA-256 of the path or the URL, which may hold a password; '' for an upload
  checksum   TEXT NOT NULL,    -- of the files
  exam       INTEGER NOT NULL, -- whether it has been given with --exam
  base       TEXT NOT NULL,    -- each file's checksum when it last equaled the assignment, as JSON; null if it never did
  PRIMARY KEY (assignment, place)
) STRICT;

-- Assignments that no page or export lists. They are closed, and their work is kept.
CREATE TABLE IF NOT EXISTS deleted_assignment (
  assignment INTEGER PRIMARY KEY REFERENCES assignment
) STRICT;

-- Each replacement of an assignment's files.
CREATE TABLE IF NOT EXISTS assignment_correction (
  id         INTEGER PRIMARY KEY,
  assignment INTEGER NOT NULL REFERENCES assignment,
  at         INTEGER NOT NULL,
  uploaded   INTEGER NOT NULL, -- otherwise it came from the command line
  changed    INTEGER           -- the number of scores that it changed; NULL until all are graded again
) STRICT;

-- Each change of the score that counts. The transaction that makes the change writes the row.
CREATE TABLE IF NOT EXISTS score_change (
  id          INTEGER PRIMARY KEY,
  student     INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
  assignment  INTEGER NOT NULL REFERENCES assignment,
  at          INTEGER NOT NULL,
  old_points  REAL NOT NULL,
  old_maximum REAL NOT NULL, -- 0 if there was no score
  points      REAL NOT NULL,
  maximum     REAL NOT NULL,
  cause       TEXT NOT NULL, -- submission, collection, correction, retry, override or counting
  author      TEXT NOT NULL, -- of an override
  correction  INTEGER REFERENCES assignment_correction
) STRICT;
CREATE INDEX IF NOT EXISTS score_change_by_pair ON score_change (student, assignment); -- for a score's history

-- When a row of the table work was written. Earlier hubs did not record that.
CREATE TABLE IF NOT EXISTS work_time (
  student    INTEGER NOT NULL,
  assignment INTEGER NOT NULL,
  saved_at   INTEGER NOT NULL,
  PRIMARY KEY (student, assignment),
  FOREIGN KEY (student, assignment) REFERENCES work ON DELETE CASCADE
) STRICT;

-- The last time that a container was lost, so that the work returned to its last save.
CREATE TABLE IF NOT EXISTS work_recovery (
  student    INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
  assignment INTEGER NOT NULL REFERENCES assignment,
  at         INTEGER NOT NULL, -- when the hub noticed
  saved_at   INTEGER NOT NULL, -- 0 if nothing had been saved, and -1 if the time is unknown
  times      INTEGER NOT NULL, -- how often it has happened
  PRIMARY KEY (student, assignment)
) STRICT;

-- The work of a row of the table snapshot, after its cluster's clock has advanced.
CREATE TABLE IF NOT EXISTS later_snapshot (
  student    INTEGER NOT NULL,
  assignment INTEGER NOT NULL,
  file       BLOB NOT NULL, -- empty if waiting cannot earn points
  PRIMARY KEY (student, assignment),
  FOREIGN KEY (student, assignment) REFERENCES snapshot ON DELETE CASCADE
) STRICT;

-- The schedule that was loaded last, in at most one row. Its dates were copied to the table assignment.
CREATE TABLE IF NOT EXISTS class_schedule (
  id        INTEGER PRIMARY KEY CHECK (id = 1),
  text      TEXT NOT NULL, -- the YAML file
  start     TEXT NOT NULL, -- the first day, such as 2030-09-02
  time_zone TEXT NOT NULL,
  weeks     TEXT NOT NULL, -- JSON: each week's assignments, with the settings that the file gave them
  from_page INTEGER NOT NULL, -- 1 if the teacher's page loaded it
  command   TEXT NOT NULL  -- a checksum of the last --schedule, so that repeating it changes nothing; may be empty
) STRICT;

-- The assignment under which the practice of a closed lesson is saved. An earlier hub sees a deleted playground.
CREATE TABLE IF NOT EXISTS lesson_practice (
  assignment INTEGER PRIMARY KEY REFERENCES assignment,
  lesson     INTEGER NOT NULL UNIQUE REFERENCES assignment
) STRICT;

-- Assignments that were removed from the schedule, and were kept for their records. They are no longer required.
CREATE TABLE IF NOT EXISTS optional_assignment (
  assignment INTEGER PRIMARY KEY REFERENCES assignment
) STRICT;

-- Rows of the table record whose student is excused from the assignment, and has no score for it.
CREATE TABLE IF NOT EXISTS excused_record (
  student    INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
  assignment INTEGER NOT NULL REFERENCES assignment,
  PRIMARY KEY (student, assignment)
) STRICT;

-- Each reply of the staff to a request for help. Only that student and the staff can read it.
CREATE TABLE IF NOT EXISTS help_reply (
  id       INTEGER PRIMARY KEY,
  student  INTEGER NOT NULL REFERENCES student ON DELETE CASCADE,
  at       INTEGER NOT NULL,
  author   TEXT NOT NULL,
  question TEXT NOT NULL,             -- as the author saw it; may be empty
  text     TEXT NOT NULL,             -- plain text
  read     INTEGER NOT NULL DEFAULT 0 -- whether the student has marked it as read
) STRICT;
CREATE INDEX IF NOT EXISTS help_reply_by_student ON help_reply (student, read); -- for each update of either page

-- What a lab is worth: the points of all criteria when its untouched setup is graded.
CREATE TABLE IF NOT EXISTS assignment_maximum (
  assignment INTEGER PRIMARY KEY REFERENCES assignment,
  version    TEXT NOT NULL, -- a checksum of the lab that was graded
  points     REAL NOT NULL
) STRICT;

-- An extension of all of a student's assignments except exams. Each due date follows from it when it is needed.
CREATE TABLE IF NOT EXISTS student_extension (
  student INTEGER PRIMARY KEY REFERENCES student ON DELETE CASCADE,
  until   INTEGER NOT NULL
) STRICT;

-- The assignments that were already closed when it was granted, and that the teacher has not closed or opened since.
CREATE TABLE IF NOT EXISTS extension_after_close (
  student    INTEGER NOT NULL REFERENCES student_extension ON DELETE CASCADE,
  assignment INTEGER NOT NULL REFERENCES assignment,
  PRIMARY KEY (student, assignment)
) STRICT;

-- The recoveries that happened because the class was restored from a backup or a copy.
CREATE TABLE IF NOT EXISTS backup_recovery (
  student    INTEGER NOT NULL,
  assignment INTEGER NOT NULL,
  times      INTEGER NOT NULL, -- the value that work_recovery had then
  PRIMARY KEY (student, assignment, times),
  FOREIGN KEY (student, assignment) REFERENCES work_recovery ON DELETE CASCADE
) STRICT;
