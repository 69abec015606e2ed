-- labels: one row per label of an existing object. A selector is a WHERE, and a Service is a query:
--   SELECT name FROM labels WHERE resource = 'pods' AND label = 'app' AND value = 'web';
-- It can be written, as kubectl label does:
--   UPDATE labels SET value = 'shop' WHERE resource = 'pods' AND name = 'web-1' AND label = 'app';
--
-- view: labels

CREATE VIEW labels AS
SELECT
  l.resource, -- the object's resource, such as pods
  l.namespace, -- the object's namespace; '' for a cluster-scoped object
  l.name, -- the object's name
  label.name AS label, -- the label's name, such as app
  label.value, -- the label's value; UPDATE it to relabel the object
  l.key -- the object's key
FROM label JOIN live AS l ON l.key = label.key;
