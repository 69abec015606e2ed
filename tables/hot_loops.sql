-- hot_loops: one row per request that a client sent at least 50 times within 20 seconds. Needs --record-requests.
--
-- view: hot_loops
--
-- Each request begins a window of 20 seconds, and the row describes the fullest one. The two numbers are those of
-- api/traffic/hotloop.go.

CREATE VIEW hot_loops AS
SELECT
  user, -- who sent the requests
  agent, -- the client's User-Agent
  verb, -- such as update
  resource, -- such as pods or pods/status
  namespace, -- '' for a cluster-scoped object, or for all namespaces
  name, -- '' for a collection
  max(requests) AS requests, -- how many it sent in its busiest 20 seconds
  changes, -- how many of those changed the object
  errors, -- how many of those failed
  {{time first}} AS at -- when the first of those arrived
FROM (
  SELECT user, agent, verb, resource, namespace, name, at AS first, count(*) OVER next AS requests,
    sum(revision > 0) OVER next AS changes, sum(code >= 400) OVER next AS errors
  FROM api_request WHERE resource <> '' AND code >= 0
  WINDOW next AS (PARTITION BY user, agent, verb, resource, namespace, name ORDER BY at
    RANGE BETWEEN CURRENT ROW AND 20000000000 FOLLOWING))
GROUP BY 1, 2, 3, 4, 5, 6 HAVING max(requests) >= 50 ORDER BY 7 DESC;
