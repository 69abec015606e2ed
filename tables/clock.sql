-- clock: a single row with the cluster's time, which every age is measured against.
--
-- view: clock
--
-- It is this machine's clock and as far ahead of it as the cluster's is. Watches, old revisions and golden files
-- need a time that stands still: a row in clock_pin stops the clock.
-- 'now' is the same throughout one step of one statement.

CREATE VIEW clock AS
SELECT coalesce((SELECT max(now) FROM clock_pin), CAST(strftime('%s', 'now') AS INTEGER) +
  coalesce((SELECT ahead FROM clock_step WHERE ahead IS NOT NULL ORDER BY id DESC LIMIT 1), 0)) AS now -- in Unix seconds
;
