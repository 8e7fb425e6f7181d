-- Turns the output of sqlserver-export.sql into SQLite tables. sqlcmd adds a line break before each kind.
CREATE TEMP TABLE export (kind, hash TEXT, prev_hash TEXT, id TEXT, ts TEXT, category TEXT, action TEXT, actor_id TEXT, actor_email TEXT,
  actor_role TEXT, resource_type TEXT, resource_id TEXT, outcome TEXT, ip TEXT, details TEXT);
.import --ascii export export
CREATE TABLE users AS SELECT hash AS role FROM export WHERE kind LIKE '%user';
CREATE TABLE credentials AS SELECT hash AS held FROM export WHERE kind LIKE '%stored';
CREATE TABLE audit_log AS SELECT * FROM export WHERE kind LIKE '%audit';
