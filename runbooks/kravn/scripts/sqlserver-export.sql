-- Exports what stored_data checks. Byte 30 ends a row and byte 31 separates its 15 fields, because sqlcmd cannot quote.
SET NOCOUNT ON;
DECLARE @f nchar = NCHAR(31), @end nchar = NCHAR(30);
SELECT CONCAT('user', @f, [role], REPLICATE(@f, 13), @end) FROM users;
SELECT CONCAT('stored', @f, held, REPLICATE(@f, 13), @end)
  FROM (SELECT config FROM plugins UNION ALL SELECT plugin_config FROM servers UNION ALL SELECT auth_value FROM servers) AS s (held)
  WHERE held LIKE '%enc:v_:%';
SELECT CONCAT('audit', @f, [hash], @f, prev_hash, @f, id, @f, ts, @f, category, @f, [action], @f, actor_id, @f, actor_email, @f, actor_role, @f,
  resource_type, @f, resource_id, @f, outcome, @f, ip, @f, details, @end) FROM audit_log;
