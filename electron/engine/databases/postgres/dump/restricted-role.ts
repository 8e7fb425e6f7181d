/**
 * Sets up the only login role of a rehearsal server that runs without process isolation. Like the restore test role, it
 * cannot run programs, load code or access server files. Unlike that role, it is used by standard clients, so the
 * server itself must provide what they need.
 */
import { sqlText } from '../../../../contract/quoting.ts';
import { isLanguageExtension, isNetworkExtension } from './stand-ins.ts';
import type { TempPostgres } from '../server/temp-postgres.ts';

const ROLE = 'postgres';

/** Before PostgreSQL 16, a role with CREATEROLE can grant itself these predefined roles, so they are deleted. */
const CREATE_ROLE = `CREATE ROLE ${ROLE} LOGIN CREATEDB CREATEROLE BYPASSRLS IN ROLE pg_monitor;
  DELETE FROM pg_authid WHERE rolname IN ('pg_execute_server_program', 'pg_read_server_files', 'pg_write_server_files')`;

const textArray = (names: readonly string[]): string => `ARRAY[${names.map(sqlText).join(', ')}]::text[]`;

/**
 * Most extensions require a superuser, so this event trigger installs them. pg_dump writes IF NOT EXISTS, so its own
 * statement then succeeds. The trigger and its function are added to the plpgsql extension, so they are not dumped and
 * keep their owner.
 */
function installExtensionsOnDemand(available: readonly string[]): string {
  const name = '("[^"]+"|\\w+)';
  return `CREATE FUNCTION pg_catalog.blackstart_install_extension() RETURNS event_trigger LANGUAGE plpgsql SECURITY DEFINER
    SET search_path = pg_catalog, pg_temp SET session_replication_role = replica AS $$
  DECLARE
    named text[] := regexp_match(current_query(), 'CREATE EXTENSION IF NOT EXISTS ${name} WITH SCHEMA ${name}');
    wanted text := (parse_ident(named[1]))[1];
    object text;
  BEGIN
    IF wanted IS NULL OR wanted <> ALL (${textArray(available.filter((one) => !isLanguageExtension(one)))}) THEN RETURN; END IF;
    EXECUTE format('CREATE EXTENSION IF NOT EXISTS %I WITH SCHEMA %I', wanted, (parse_ident(named[2]))[1]);
    UPDATE pg_extension SET extowner = '${ROLE}'::regrole WHERE extname = wanted;
    FOR object IN SELECT fdwname FROM pg_foreign_data_wrapper LOOP
      EXECUTE format('ALTER FOREIGN DATA WRAPPER %1$I NO HANDLER NO VALIDATOR; GRANT USAGE ON FOREIGN DATA WRAPPER %1$I TO PUBLIC', object);
    END LOOP;
    FOR object IN SELECT objid::regprocedure FROM pg_depend JOIN pg_extension e ON refclassid = e.tableoid AND refobjid = e.oid
      WHERE classid = 'pg_proc'::regclass AND deptype = 'e' AND extname = ANY (${textArray(available.filter(isNetworkExtension))}) LOOP
      EXECUTE format('REVOKE ALL ON FUNCTION %s FROM PUBLIC', object);
    END LOOP;
  END $$;
  CREATE EVENT TRIGGER blackstart_install_extension ON ddl_command_start WHEN TAG IN ('CREATE EXTENSION')
    EXECUTE PROCEDURE pg_catalog.blackstart_install_extension();
  ALTER EXTENSION plpgsql ADD FUNCTION pg_catalog.blackstart_install_extension();
  ALTER EXTENSION plpgsql ADD EVENT TRIGGER blackstart_install_extension;
  UPDATE pg_extension SET extowner = '${ROLE}'::regrole`;
}

/**
 * Returns the name of the role. The server's superuser must have a different name and can no longer log in afterwards.
 */
export async function restrictToOrdinaryRole(server: TempPostgres): Promise<string> {
  const available = (await server.query('SELECT name FROM pg_available_extensions')).split('\n');
  await server.query(`${CREATE_ROLE}; ALTER DATABASE template0 ALLOW_CONNECTIONS true`);
  for (const database of new Set(['template0', 'template1', 'postgres', server.database]))
    await server.query(`ALTER SCHEMA public OWNER TO ${ROLE}; ${installExtensionsOnDemand(available)}`, database);
  await server.query(`ALTER DATABASE template0 ALLOW_CONNECTIONS false;
    UPDATE pg_database SET datdba = '${ROLE}'::regrole WHERE NOT datistemplate; ALTER ROLE CURRENT_USER NOLOGIN`);
  return ROLE;
}
