-- image_problems: one row per container whose image is not available.
--
-- view: image_problems

CREATE VIEW image_problems AS
SELECT * FROM problem_columns
-- applies to: unhealthy_pods
-- culprits: none

UNION ALL
-- The container's status often says only that the kubelet backs off. An Event has the registry's response.
SELECT 'image-pull' AS rule, c.key, reason AS symptom,
  printf('%s cannot get the image %s', title, spec ->> '$.image') || CASE
    WHEN reason = 'InvalidImageName' THEN ', which is not a valid image name.'
    WHEN reason = 'ErrImageNeverPull' THEN ': it is not on the node, and imagePullPolicy is Never.'
    WHEN error.value LIKE '%is present locally%' THEN ' from a registry. It is on the node, but imagePullPolicy is '
      || 'Always, the default for the tag latest. Set imagePullPolicy: IfNotPresent'
      || iif(workload_key = c.key OR workload_key GLOB '/registry/jobs/*',
        ' in the manifest, and recreate the object with kubectl replace --force -f FILE.', '.')
    -- The error is not quoted, because its source port differs from pod to pod.
    WHEN error.value LIKE '%; to continue without it, %' THEN ': the registry is unavailable. To continue without it,'
      || {{rest error.value; 'to continue without it,'}} || '.'
    WHEN error.value LIKE '%pull access denied%' OR error.value LIKE '%401 Unauthorized'
      THEN ': the registry denies access. The name is likely wrong, or the pod lacks valid imagePullSecrets.'
    -- Other errors end in "not found" too, such as that for an image of another architecture.
    WHEN error.value LIKE printf('%%%s: not found%%', spec ->> '$.image') OR error.value LIKE '%:latest: not found%'
      OR error.value LIKE '%manifest unknown%' THEN ': the registry has no image with that name and tag.'
    ELSE coalesce('. The kubelet reports: ' || error.value, '.')
  END AS cause,
  json_set(CASE
    WHEN reason = 'ErrImageNeverPull' OR error.value LIKE '%is present locally%'
      THEN json_object(workload_key, c.path || '.image', workload_key, c.path || '.imagePullPolicy')
    WHEN error.value LIKE '%denied%' OR error.value LIKE '%unauthorized%' OR error.value LIKE '%forbidden%'
      THEN json_object(workload_key, c.path || '.image', workload_key, template || '.spec.imagePullSecrets',
        'partial', 1, 'blames', iif(error.value LIKE '%pull access denied%' OR error.value LIKE '%401 Unauthorized',
          'image', NULL))
    ELSE json_object(workload_key, c.path || '.image')
  END,
    {{identity 'container', container, 'image', spec ->> '$.image', 'never', reason = 'ErrImageNeverPull'}})
    AS suspects,
  'kubectl describe pod ' || pod AS command
FROM unhealthy_containers AS c, json_each(json_array(coalesce((
  SELECT e.message FROM object_events AS e
  WHERE e.uid = c.uid AND instr(e.message, printf('Failed to pull image "%s"', spec ->> '$.image'))
  ORDER BY e.revision DESC), c.message))) AS error
WHERE reason IN ('ErrImagePull', 'ImagePullBackOff', 'ErrImageNeverPull', 'InvalidImageName', 'ImageInspectError',
  'RegistryUnavailable', 'SignatureValidationFailed');
