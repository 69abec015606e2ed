-- Whether a workload's pods would come back as they are.
--
-- A pod never equals its template, because admission and the scheduler add to it. So a difference counts only in a
-- field that has changed since the pod was created, either in the pod or in the template.

-- The spec of each unfinished pod and of its workload's template, now and when the pod was created.
CREATE TEMP TABLE kuberow_specs AS
SELECT p.workload, p.name, p.json -> 'spec' AS pod, born.json -> 'spec' AS first_pod,
  w.value -> '$.spec.template.spec' AS template,
  -- A Deployment's pod comes from the template of its ReplicaSet.
  (SELECT v.json -> '$.spec.template.spec' FROM object_versions AS v
    WHERE v.ref = (o.value ->> 'kind') || ' ' || p.namespace || '/' || (o.value ->> 'name')
      AND born.since BETWEEN v.since AND v.until) AS first_template,
  o.value IS NULL OR EXISTS (SELECT * FROM main.live JOIN main.request ON request.id = create_request_id
    WHERE live.key = p.key AND agent GLOB 'kubectl*') AS adopted
FROM owned_pods AS p
CROSS JOIN kuberow_keys AS k ON k.ref = p.workload
CROSS JOIN main.kv AS w ON w.id = k.last_id
CROSS JOIN pod_versions AS born
  ON born.uid = p.uid AND born.until = (SELECT min(until) FROM pod_versions WHERE uid = p.uid)
LEFT JOIN json_each(born.json -> '$.metadata.ownerReferences') AS o ON o.value ->> 'controller'
WHERE p.phase NOT IN ('Succeeded', 'Failed') AND w.value -> '$.spec.template.spec' IS NOT NULL;

-- Each workload that has a pod whose replacement would have another spec, with one such difference.
CREATE TEMP TABLE template_drift AS
WITH compared AS MATERIALIZED (
  SELECT *, json_remove(pod, '$.nodeName', '$.ephemeralContainers', '$.schedulingGates') AS edited,
    json_remove(first_pod, '$.nodeName', '$.ephemeralContainers', '$.schedulingGates') AS unedited
  FROM kuberow_specs WHERE edited <> unedited OR template IS NOT first_template)
SELECT workload, min(fault) AS fault FROM (
  SELECT workload, printf('the pod %s differs from its template in %s', name, substr(f.fullkey, 3)) AS fault
  FROM compared, json_each(json_array(edited, unedited, template, first_template)) AS spec, json_tree(spec.value) AS f
  WHERE f.atom IS NOT NULL AND pod -> f.fullkey IS NOT template -> f.fullkey
    AND (edited -> f.fullkey IS NOT unedited -> f.fullkey OR template -> f.fullkey IS NOT first_template -> f.fullkey)
  UNION ALL
  SELECT workload, printf('the pod %s was not created from its template', name) FROM kuberow_specs WHERE adopted)
GROUP BY workload;
