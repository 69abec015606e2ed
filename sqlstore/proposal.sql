CREATE TRIGGER proposal_check BEFORE INSERT ON proposal WHEN NEW.status = 'pending' AND NEW.error IS NULL BEGIN
  -- A failed statement has left a row without a key. It may be in this transaction, unless the server has seen it,
  -- this connection has written nothing yet, or a deletion has passed since.
  SELECT RAISE(ABORT, 'nothing is deleted after a failed write that may be in the same transaction; end the transaction, and retry once the server has refused that write')
  FROM proposal AS failed WHERE (NEW.verb = 'delete' OR NEW.command GLOB 'DELETE *')
    AND key = '' AND status = 'pending' AND total_changes() > 0 AND NOT EXISTS (
      SELECT * FROM proposal WHERE id > failed.id AND key <> '' AND (verb = 'delete' OR command GLOB 'DELETE *'));

  -- The views do not show pending writes, so a statement may have chosen its rows by what those are about to replace.
  -- Its own rows are beyond the sequence. ABORT leaves the earlier statements as they are, so that they can commit.
  SELECT RAISE(ABORT, 'a DELETE cannot see the inserts and updates that are pending; commit, and run it again once they are applied')
  FROM sqlite_sequence WHERE name = 'proposal' AND CASE
    WHEN NEW.verb IS NOT 'delete' AND coalesce(NEW.command, '') NOT GLOB 'DELETE *' THEN 0
    -- Only the statement's first deletion needs to look.
    WHEN EXISTS (SELECT * FROM proposal WHERE id > seq AND (verb = 'delete' OR command GLOB 'DELETE *')) THEN 0
    ELSE EXISTS (SELECT * FROM proposal INDEXED BY proposal_pending
      WHERE status = 'pending' AND id <= seq AND error IS NULL AND verb IS NOT 'delete' AND key <> 'compact_rev_key')
  END;
  SELECT RAISE(ABORT, 'conflict: an UPDATE cannot see the write to this object that is pending; commit, and run it again once that is applied')
  FROM proposal WHERE NEW.verb = 'update' AND key = NEW.key AND status = 'pending' AND error IS NULL
    AND id <= (SELECT seq FROM sqlite_sequence WHERE name = 'proposal');

  -- sqlite3 cannot show a refusal that comes after the commit, so this rejects what is certain to fail.
  $checks
END;

CREATE TRIGGER proposal_run AFTER INSERT ON proposal WHEN NEW.key <> '' OR NEW.error IS NULL BEGIN
  SELECT RAISE(ABORT, 'this id has been used; leave it out') FROM sqlite_sequence WHERE name = 'proposal' AND seq >= NEW.id;
  -- SQLite's time stands still during a statement. total_changes() counts a statement's own rows only at its end, and
  -- until then those of this trigger, so it keeps its distance from the ID. A statement on a view has no own rows.
  UPDATE proposal SET command = coalesce(command, 'INSERT INTO proposal'),
    run = strftime('%s %f', 'now') || iif(command IS NULL, ' ' || (total_changes() - id), '')
  WHERE id = NEW.id;
END;

CREATE TRIGGER proposal_fail AFTER INSERT ON proposal WHEN NEW.key = '' AND NEW.error IS NOT NULL BEGIN
  -- The row records that its statement fails. The server refuses a pending row that has an error, so give one to the
  -- deletions that may be in this transaction.
  UPDATE proposal SET error = 'not applied, because proposal ' || NEW.id || ' was refused (' || NEW.error || ')'
  WHERE total_changes() > 0 AND status = 'pending' AND revision IS NULL AND error IS NULL
    AND (verb = 'delete' OR command GLOB 'DELETE *');
  -- RAISE(FAIL) would keep the statement's earlier rows. They are beyond the sequence, which only a success advances.
  DELETE FROM proposal WHERE id > coalesce((SELECT seq FROM sqlite_sequence WHERE name = 'proposal'), 0)
    AND instr(run, strftime('%s %f', 'now')) = 1;
  UPDATE sqlite_sequence SET seq = NEW.id WHERE name = 'proposal';
  INSERT INTO sqlite_sequence SELECT 'proposal', NEW.id WHERE changes() = 0;
END;
