-- Returns the same rows as export.sql, and adds the separators because sqlcmd cannot.
SET NOCOUNT ON;
DECLARE @f nchar = NCHAR(31), @end nchar = NCHAR(30);
SELECT CONCAT(kind, @f, n, @end) FROM (SELECT 'users', count(*) FROM users UNION ALL SELECT 'admins', count(*) FROM users WHERE [role] = 'admin'
  UNION ALL SELECT 'teams', count(*) FROM teams UNION ALL SELECT 'servers', count(*) FROM servers UNION ALL SELECT 'endpoints', count(*) FROM virtual_servers
  UNION ALL SELECT 'wrapped_keys', count(*) FROM app_keyring) AS c (kind, n);
SELECT CONCAT('stored', @f, held, @end) FROM (SELECT config FROM plugins UNION ALL SELECT plugin_config FROM servers UNION ALL SELECT auth_value FROM servers)
  AS s (held) WHERE held LIKE '%enc:v_:%';
SELECT CONCAT('audit', @f, [hash], @f, prev_hash, @f, id, @f, ts, @f, category, @f, [action], @f, actor_id, @f, actor_email, @f, actor_role, @f,
  resource_type, @f, resource_id, @f, outcome, @f, ip, @f, details, @end) FROM audit_log;
