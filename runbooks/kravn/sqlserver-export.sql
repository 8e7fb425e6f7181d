-- For sqlcmd -b -y 0. Counts Kravn's data, and writes sample.txt and audit.txt into the current folder.
SET NOCOUNT ON;
SELECT held INTO #credentials
FROM (SELECT config AS held FROM plugins UNION ALL SELECT plugin_config FROM servers UNION ALL SELECT auth_value FROM servers) AS kept
WHERE held LIKE '%enc:v_:%';
SELECT * INTO #counts FROM (
  SELECT 'users', count(*), $(USERS_MIN) FROM users
  UNION ALL SELECT 'teams', count(*), 1 FROM teams
  UNION ALL SELECT 'administrators', count(*), 1 FROM users WHERE [role] = 'admin'
  UNION ALL SELECT 'servers', count(*), 1 FROM servers
  UNION ALL SELECT 'endpoints', count(*), 1 FROM virtual_servers
  UNION ALL SELECT 'credentials', count(*), 1 FROM #credentials
  UNION ALL SELECT 'wrapped keys', count(*), 0 FROM app_keyring
  UNION ALL SELECT 'audit entries', count(*), 1 FROM audit_log
) AS counts (kind, actual, needed);
SELECT CONCAT(kind, ': ', actual, ', needed: ', needed) FROM #counts;
IF EXISTS (SELECT 1 FROM #counts WHERE actual < needed) THROW 50000, 'Data is missing.', 1;
GO
-- One encrypted value, whether it is stored bare or inside JSON.
:out sample.txt
SELECT TOP 1 LEFT(tail, CHARINDEX(CHAR(34), tail + CHAR(34)) - 1)
FROM (SELECT SUBSTRING(held, CHARINDEX('enc:v1:', held), LEN(held)) AS tail FROM #credentials WHERE held LIKE '%enc:v1:%') AS tails;
GO
-- A line for each entry: the hashed UTF-8 bytes in hex, prev_hash, hash. CONCAT takes NULL as empty text, as Kravn does.
:out audit.txt
SELECT CONCAT(CONVERT(varchar(max), CONVERT(varbinary(max), CONVERT(varchar(max), CONCAT(CONVERT(nvarchar(max), prev_hash),
  NCHAR(31), [id], NCHAR(31), [ts], NCHAR(31), [category], NCHAR(31), [action], NCHAR(31), [actor_id], NCHAR(31), [actor_email],
  NCHAR(31), [actor_role], NCHAR(31), [resource_type], NCHAR(31), [resource_id], NCHAR(31), [outcome], NCHAR(31), [ip], NCHAR(31), [details]
) COLLATE Latin1_General_100_CI_AS_SC_UTF8)), 2), ' ', prev_hash, ' ', [hash])
FROM audit_log ORDER BY seq;
GO
