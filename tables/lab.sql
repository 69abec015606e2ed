-- lab: a single row in a lab's cluster, with the student and the point at which their work began.
-- What is newer the student caused. Without a lab there is no row.
--
-- view: lab
--
-- The runner's last row of a start is the ConfigMap kube-public/lab. The first of that key counts, whatever came of it.

CREATE VIEW lab AS
SELECT
  mod_revision AS revision, -- the last revision of the lab's setup
  {{tree value}} ->> '$.data.lab' AS lab, -- the lab's name
  {{tree value}} ->> '$.data.student' AS student -- the student's name or ID
FROM kv WHERE key = '/registry/configmaps/kube-public/lab' ORDER BY mod_revision LIMIT 1;
