/** Expands an item of a `yaml rebuild` block to the step that it stands for. */
import type { ListedStep, StandardStep } from '../../../../contract/listed-step.ts';
import type { RebuildVerb } from '../../../../contract/rebuild.ts';
import type { WrittenStep } from '../../../../contract/written-step.ts';

type TitledStep = { title: string } & WrittenStep;

const LIVE = 'is_live';
export const CONFIRM_DATA = 'I logged in and opened data that existed before the incident.';
const HEALTH_CHECK = 'Run the health check on the new site';
const OVERWRITE =
  'The target, or remote storage that it mounts, already holds this system. Stop it, and replace its configuration and data.';

const OPERATOR = 'These databases run, and were created through their operators: {{operator_instructions}}';
const PROVIDER = 'These servers are restored, and accept connections: {{operator_snapshots}}';

const automated = (verb: RebuildVerb, title: string, more: { when?: string } = {}): TitledStep => ({
  title,
  id: verb,
  kind: 'rebuild',
  do: verb,
  ...more,
});

const manual = (id: string, title: string, confirm: string, when: string) =>
  ({ title, id, kind: 'manual', confirm, when, budget: '5m' }) as const;

const STANDARD_STEPS: Readonly<Record<StandardStep, TitledStep>> = {
  provision: automated('provision', 'Provision the new machines'),
  'check-target': automated('check-target', 'Check the snapshot and the target'),
  review: manual('review', 'Review changes', 'I expect these changes: {{snapshot_changes}}', 'snapshot_changed'),
  fence: manual('fence', 'Stop or fence the old site', 'The old site is stopped or fenced.', LIVE),
  'check-old-site': automated('check-old-site', 'Check whether the old site still answers', { when: LIVE }),
  overwrite: manual('overwrite', 'Confirm the overwrite', OVERWRITE, 'target_occupied'),
  'restore-rds': automated('restore-rds', 'Restore the database to a new RDS instance', { when: LIVE }),
  'load-database-images': automated('load-database-images', 'Load the database image'),
  'load-images': automated('load-images', 'Load the images'),
  'install-programs': automated('load-images', 'Create the accounts and install the programs'),
  'install-packages': automated('load-images', 'Merge the accounts and install the packages'),
  'push-first-images': automated('load-database-images', 'Push the images that the restore needs'),
  'push-images': automated('load-images', 'Push the other images'),
  install: automated('install', 'Install the config, secrets and certificates'),
  'start-database': automated('start-database', 'Start only the database'),
  'prepare-database': automated('start-database', 'Prepare the database server'),
  'operator-database': {
    ...manual('operator-database', "Create the operator's database", OPERATOR, LIVE),
    budget: '30m',
  },
  'provider-snapshot': {
    ...manual('provider-snapshot', "Restore the managed database from its provider's snapshot", PROVIDER, LIVE),
    budget: '1h',
  },
  'verify-data': automated('verify-data', 'Verify the data against the software'),
  unseal: automated('unseal', 'Unseal Vault with the unseal keys'),
  import: automated('import', "Import the backup with the application's own command"),
  start: automated('start', 'Start the application'),
  'health-check': automated('health-check', HEALTH_CHECK),
  'confirm-data': manual('health-check', HEALTH_CHECK, CONFIRM_DATA, 'lacks_baseline'),
  compare: automated('compare', 'Compare with production'),
  'hand-over': automated('hand-over', 'List DNS changes and paused services', { when: LIVE }),
  'hand-over-jobs': { ...automated('hand-over', 'List the paused jobs', { when: LIVE }), restores_service: true },
  'client-checks': automated('client-checks', 'Run the health checks as a client'),
  cutover: {
    ...manual('cutover', 'Switch users to the new site', 'Users reach the new site.', LIVE),
    budget: '15m',
    restores_service: true,
  },
  'switch-dns': { ...automated('switch-dns', 'Switch DNS'), restores_service: true },
  'update-system-file': automated('update-system-file', 'Point the system file at the new site', { when: LIVE }),
  'keep-standby': { ...automated('keep-standby', 'Keep the restored data on the standby'), modes: { live: 'skip' } },
};

export function expandListed(item: ListedStep): TitledStep {
  if (typeof item === 'string') return STANDARD_STEPS[item];
  if (!('do' in item)) return { id: `restore-${item.on}`, kind: 'restore', ...item, new_host: true };
  const { do: name, ...order } = item;
  return { ...STANDARD_STEPS[name], ...order };
}

/** Some items, such as `confirm-data`, stand for a step with another id. Any other name is returned as it is. */
export const idOfListed = (name: string): string =>
  Object.entries(STANDARD_STEPS).find(([item]) => item === name)?.[1].id ?? name;

/** Returns the ids that an invalid block may define. */
export function listedIds(text: string): string[] {
  return (text.match(/[a-z][\w-]*/gu) ?? []).flatMap((word) => [word, `restore-${word}`]);
}
