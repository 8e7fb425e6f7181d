-- Returns the same rows as export.sql, and adds the separators because the mysql client cannot.
SELECT concat(kind, char(31 USING utf8mb4), n, char(30 USING utf8mb4))
FROM (
  SELECT 'users' AS kind, count(*) AS n FROM users
  UNION ALL SELECT 'admins', count(*) FROM users WHERE role = 'admin'
  UNION ALL SELECT 'teams', count(*) FROM teams
  UNION ALL SELECT 'servers', count(*) FROM servers
  UNION ALL SELECT 'endpoints', count(*) FROM virtual_servers
  UNION ALL SELECT 'wrapped_keys', count(*) FROM app_keyring
) AS c;

SELECT concat('stored', char(31 USING utf8mb4), held, char(30 USING utf8mb4))
FROM (SELECT config AS held FROM plugins UNION ALL SELECT plugin_config FROM servers UNION ALL SELECT auth_value FROM servers) AS s
WHERE held LIKE '%enc:v_:%';

SELECT concat(concat_ws(char(31 USING utf8mb4), 'audit', ifnull(hash, ''), ifnull(prev_hash, ''), ifnull(id, ''), ifnull(ts, ''),
  ifnull(category, ''), ifnull(action, ''), ifnull(actor_id, ''), ifnull(actor_email, ''), ifnull(actor_role, ''),
  ifnull(resource_type, ''), ifnull(resource_id, ''), ifnull(outcome, ''), ifnull(ip, ''), ifnull(details, '')), char(30 USING utf8mb4))
FROM audit_log;
