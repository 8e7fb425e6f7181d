-- Usage: psql -XAt --set=role=NAME < choose-role-lock.sql
-- Prints the ALTER ROLE options that lock the role out but leave this superuser its access, or nothing if there are none.
SELECT CASE
  WHEN current_user <> :'role' THEN 'NOLOGIN PASSWORD NULL'
  -- The role is the superuser itself. Removing its password is enough if only local logins need none.
  WHEN inet_client_addr() IS NULL AND NOT EXISTS (
    SELECT FROM pg_hba_file_rules
    WHERE CASE
      WHEN type = 'local' THEN auth_method NOT IN ('trust', 'peer')
      ELSE address NOT IN ('127.0.0.1', '::1') AND auth_method NOT IN ('scram-sha-256', 'md5', 'password', 'reject')
    END
  ) THEN 'PASSWORD NULL'
END
FROM pg_roles
WHERE rolname = current_user AND rolsuper;
