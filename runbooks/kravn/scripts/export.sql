-- Selects the row counts, the encrypted credentials and the audit log for verify-export.sh (PostgreSQL and SQLite).
SELECT 'users', count(*) FROM users
UNION ALL SELECT 'admins', count(*) FROM users WHERE role = 'admin'
UNION ALL SELECT 'teams', count(*) FROM teams
UNION ALL SELECT 'servers', count(*) FROM servers
UNION ALL SELECT 'endpoints', count(*) FROM virtual_servers
UNION ALL SELECT 'wrapped_keys', count(*) FROM app_keyring;

SELECT 'stored', held
FROM (SELECT config AS held FROM plugins UNION ALL SELECT plugin_config FROM servers UNION ALL SELECT auth_value FROM servers) AS s
WHERE held LIKE '%enc:v_:%';

SELECT 'audit', hash, prev_hash, coalesce(id, ''), coalesce(ts, ''), coalesce(category, ''), coalesce(action, ''),
  coalesce(actor_id, ''), coalesce(actor_email, ''), coalesce(actor_role, ''), coalesce(resource_type, ''),
  coalesce(resource_id, ''), coalesce(outcome, ''), coalesce(ip, ''), coalesce(details, '')
FROM audit_log;
