-- lab: where a lab began, and whose it is. What is newer the student caused. Without a lab there is no row.
--
-- view: lab
--
-- The runner's last row of a start is the ConfigMap kube-public/lab. The first of that key counts, whatever came of it.

CREATE VIEW lab AS
SELECT mod_revision AS revision, {{tree value}} ->> '$.data.lab' AS lab, {{tree value}} ->> '$.data.student' AS student
FROM kv WHERE key = '/registry/configmaps/kube-public/lab' ORDER BY mod_revision LIMIT 1;
