// Which host and window tests CI always runs, and which source folders the others are about.

/** One real journey for each capability that needs a host or a window. Names are paths in `test/`. */
export const JOURNEYS = {
  'a whole server': 'hosts/whole-server',
  'the server itself, on a bare host': 'hosts/bare-server',
  'a server that is already lost': 'hosts/lost-server',
  'a total loss, and the comparison': 'hosts/total-loss',
  'a cluster loss': 'hosts/cluster-loss',
  'a systemd service': 'cli/rebuild-systemd',
  'every database, by a run and from paper': 'hosts/five-databases',
  'an interrupted transfer': 'hosts/large-data',
  'the sandbox with current Docker': 'engine/sandbox/current-docker',
  'what earlier releases installed on hosts': 'released/hosts',
  'the demo': 'e2e/demo',
  "the operator's journey": 'e2e/rebuild',
  'an incident with several systems': 'e2e/incident',
  "the facilitator's journey": 'e2e/tabletop',
  "the custodian's journey": 'e2e/escrow',
  "the shell's security": 'e2e/shell',
};

const ENGINE = 'electron/engine';
const SCREENS = 'renderer/src/screens';

/**
 * Maps a folder to the beginnings of the test names that a change in it selects. A test in `test/engine/` needs no
 * entry, because it mirrors its folder. Imports cannot decide this: one command imports most of the source.
 */
export const TESTS_BY_FOLDER = {
  [`${ENGINE}/backups/servers`]: ['hosts/database-image', 'e2e/postgres-recovery', 'e2e/untrusted-backup'],
  [`${ENGINE}/backups/applications`]: ['integration/gitea-starts', 'integration/wordpress-starts', 'cli/gitea'],
  [`${ENGINE}/backups/target-fetch`]: ['e2e/fetch-on-target'],
  [`${ENGINE}/base/tool`]: ['cli/rebuild-hosts', 'e2e/host-key'],
  [`${ENGINE}/baselines`]: ['hosts/behind-login', 'hosts/side-services'],
  [`${ENGINE}/databases`]: ['hosts/copied-directories'],
  [`${ENGINE}/features/add-system`]: ['cli/system-add', 'hosts/add-cluster'],
  [`${ENGINE}/features/audit-pack`]: ['e2e/audit-pack'],
  [`${ENGINE}/features/kit`]: ['hosts/second-laptop', 'e2e/second-laptop'],
  [`${ENGINE}/features/lost-server`]: ['hosts/lost-server-docker', 'e2e/lost-server'],
  [`${ENGINE}/features/printed-steps`]: ['hosts/printed-steps'],
  [`${ENGINE}/features/rebuilt-site`]: ['hosts/keep-site'],
  [`${ENGINE}/features/recovery-plan`]: ['e2e/recovery-plan'],
  [`${ENGINE}/features/refresh`]: ['hosts/production-changes', 'hosts/cluster-changes'],
  [`${ENGINE}/features/start-incident`]: ['e2e/start-screen', 'e2e/ransomware-night'],
  [`${ENGINE}/features/system-plan/adopt`]: ['hosts/adopted'],
  [`${ENGINE}/platforms/compose`]: ['cli/rebuild-hosts', 'hosts/rootless-docker', 'hosts/side-services'],
  [`${ENGINE}/platforms/jobs`]: ['cli/host-jobs', 'cli/proposed-backups'],
  [`${ENGINE}/platforms/kubernetes`]: ['hosts/whole-cluster', 'cli/rebuild-cluster'],
  [`${ENGINE}/platforms/kubernetes/rebuild`]: ['hosts/managed-database', 'hosts/shared-sandbox-cluster'],
  [`${ENGINE}/platforms/kubernetes/velero`]: ['hosts/velero'],
  [`${ENGINE}/platforms/links`]: ['hosts/shared-proxy', 'hosts/whole-server-variants'],
  [`${ENGINE}/platforms/server`]: ['hosts/bare-server-variants'],
  [`${ENGINE}/recovery/comms`]: ['e2e/comms'],
  [`${ENGINE}/recovery/run`]: ['e2e/live-run', 'e2e/broken-run', 'e2e/resume-elsewhere'],
  [`${ENGINE}/reports`]: ['e2e/incident-report', 'e2e/after-action'],
  [`${ENGINE}/sandbox`]: ['cli/rehearse-rebuild', 'hosts/sandbox-server'],
  [`${ENGINE}/snapshots/image-server`]: ['hosts/served-images'],
  [`${ENGINE}/window-api`]: ['e2e/console', 'e2e/lost-display', 'e2e/sandbox'],
  'renderer/src': ['e2e/screens', 'e2e/hostile'],
  [`${SCREENS}/add-system`]: ['e2e/server-proposal', 'e2e/add-namespace'],
  [`${SCREENS}/comparison`]: ['e2e/comparison'],
  [`${SCREENS}/demo`]: ['e2e/demo-example'],
  [`${SCREENS}/editor`]: ['e2e/editor'],
  [`${SCREENS}/escrow`]: ['e2e/escrow-'],
  [`${SCREENS}/findings`]: ['e2e/findings'],
  [`${SCREENS}/home`]: ['e2e/start-page', 'e2e/alarms', 'e2e/long-pause'],
  [`${SCREENS}/laptop`]: ['e2e/guards', 'e2e/preferences'],
  [`${SCREENS}/prove`]: ['e2e/prove'],
  [`${SCREENS}/readiness`]: ['e2e/held-secret'],
  [`${SCREENS}/recover-from-kit`]: ['e2e/second-laptop'],
  [`${SCREENS}/run`]: ['e2e/live-run', 'e2e/lines', 'e2e/night', 'e2e/unplanned-terminal'],
  [`${SCREENS}/runbooks`]: ['e2e/add-runbook'],
  [`${SCREENS}/start`]: ['e2e/start-screen', 'e2e/way-in'],
  [`${SCREENS}/system`]: ['e2e/system', 'e2e/prerequisites'],
  [`${SCREENS}/tabletop`]: ['e2e/tabletop-hold', 'e2e/plan-tabletop'],
  runbooks: ['e2e/ampora', 'integration/ampora'],
  'test/support/hosts': ['hosts/projects'],
};
