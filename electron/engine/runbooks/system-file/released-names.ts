/**
 * Names that released versions gave to the steps, checks and parameters of templates and saved runbooks. Answers files
 * and scripts can still use them. A system that has its own `former.yaml` does not need them.
 */
import type { FormerFile, FormerIds } from '../../../contract/runbook.ts';
import type { SystemFile } from '../../../contract/system.ts';

/** The check of the first backup in a runbook that `prove --save` wrote. It identifies such a system. */
export const SAVED_CHECK = 'backup-restores';
const SAVED_STEPS = 'find download decrypt import-key create folders empty roles accounts wal journal check-file count';

const FILES = { checks: { 'files-restore': 'backup-files' }, removed: ['stamp'] };
const MARIADB = {
  checks: { 'dump-restores': 'backup-database' },
  renamed: { 'empty-database': 'restore' },
  removed: ['stamp', 'dump-fits', 'scratch-create', 'scratch-login', 'scratch-start', 'load'],
};
const MARIADB_AND_FILES = { ...MARIADB, checks: { ...MARIADB.checks, ...FILES.checks } };

const TEMPLATES = new Map<string, FormerIds>(
  Object.entries({
    compose: FILES,
    etcd: { checks: { 'snapshot-fresh': 'backup-snapshot' }, removed: ['stamp'] },
    gitlab: { removed: ['stop-again'] },
    mariadb: MARIADB,
    n8n: FILES,
    nextcloud: MARIADB_AND_FILES,
    postgres: {
      checks: MARIADB.checks,
      renamed: { 'text-whole': 'dump-whole', 'replace-database': 'restore' },
      removed: 'stamp find-format text-fits scratch-roles scratch-text-roles create load load-text'.split(' '),
    },
    'postgres-pitr': { removed: ['stamp'] },
    redis: {
      checks: { 'snapshot-fresh': 'backup-snapshot', 'snapshot-intact': 'backup-snapshot' },
      removed: ['stamp'],
    },
    vaultwarden: FILES,
    wordpress: MARIADB_AND_FILES,
  }),
);

export function releasedNamesOf({ system, values = {}, backups = {} }: SystemFile): FormerFile {
  if (Object.values(backups).some(({ check }) => check === SAVED_CHECK))
    return {
      unused_values: { work: 'string', keyring: 'string' },
      runbooks: { [`${system}-restore`]: { removed: SAVED_STEPS.split(' ') } },
    };
  // A further copy of a template in the same folder is numbered, and every template has a `backup` parameter.
  const template = system.replace(/-\d+$/u, '');
  const ids = 'backup' in values ? TEMPLATES.get(template) : undefined;
  return ids === undefined ? {} : { runbooks: { [`${template}-restore`]: ids, [`${template}-recovery`]: ids } };
}
