/** Checks that a target has production's release, and whether it is in use. */
import type { RebuildFinding } from '../../../../contract/rebuild.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { shellWord, shellCommand } from '../../../../contract/quoting.ts';
import { failed, passed, warning } from '../../../rebuild/findings.ts';
import type { Inspected, PlatformReport } from '../../../rebuild/platform.ts';
import { describeRelease } from '../../../runbooks/system-file/platforms/server-model.ts';
import { inspectUnits, judgeSystemd, judgeUnits } from '../../systemd/rebuild/inspect-services.ts';
import { unitsOf } from '../../systemd/rebuild/units.ts';
import { SMTP } from './releases.ts';
import { serverOf, STATE_FOLDER, swapFilesOf } from './server-snapshot.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { inspectionScript, HostFacts, dataFolders } from '../../../rebuild/host-facts.ts';
import { SERVER_LIMITS } from '../../../../contract/server-storage.ts';
import { isPackagedDirectory } from '../../../runbooks/system-file/rebuild/data-of-target.ts';
import { copiedServersOf } from '../../../snapshots/checks/copied-servers.ts';
import { grepPatternOf } from '../name-patterns.ts';
import { AGENTS } from '../not-restored.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { RebuildProblem } from '../../../rebuild/host.ts';

const INSPECT = scriptFile(new URL('./inspect-server.sh', import.meta.url));
/** A provider's image may have a login of its own beside the operator's. */
const MAX_PEOPLE = 2;
/** The size of a step's captures is limited. */
const MAX_SERVICES = 50;

export const inspectServer = (snapshot: Snapshot): string[] => [
  ...inspectUnits(snapshot),
  INSPECT,
  ...FIND_USE,
  ...dataFolders(snapshot).map(
    ({ name }, index) => `inspect_folder ${index} ${shellWord(name)} ${SERVER_LIMITS.state.bytes}`,
  ),
];

interface Obstacle {
  text: string;
  fix: string;
  /** The target may be someone else's server, so not even the jobs are installed without the operator's decision. */
  isForeign: boolean;
}

/** Returns why the server cannot be merged into the target, or null. */
function findObstacle(inspected: Inspected): Obstacle | null {
  const { snapshot, facts, isLive } = inspected;
  const wanted = describeRelease(serverOf(snapshot).release);
  const found = describeRelease(facts.text('release'));
  const fix = `Use a newly installed server with ${wanted}.`;
  if (isLive !== true) return null;
  const isMerged = facts.all('merged').length > 0;
  const foreign = listForeignUses(facts);
  const isForeign = foreign.length > 0 && !isMerged;
  const inUse = isForeign ? ` It is in use: it has ${listSome(foreign)}.` : '';
  if (found !== wanted) return { text: `The target runs ${found}.${inUse}`, fix, isForeign };
  if (facts.text('systemd') === '') return { text: `The target does not run systemd.${inUse}`, fix, isForeign };
  const { present, foreign: databases = [] } = judgeUnits(inspected);
  const uses = [...present, ...databases, ...foreign];
  if (facts.all('containers').length > 0) uses.push('containers');
  if (facts.all('person').length > MAX_PEOPLE) uses.push(`${facts.all('person').length} personal accounts`);
  if (uses.length === 0 || isMerged) return null;
  return {
    text: `The target is in use: it has ${listSome(uses)}.`,
    fix: `${fix} To merge anyway, first run on the target: mkdir ${STATE_FOLDER}`,
    isForeign,
  };
}

/** A target that cannot be merged into only gets the jobs. */
export async function selectExtent(context: RebuildContext): Promise<void> {
  if (!context.isLive) return context.capture({ jobs_only: 'false' });
  await context.begin("Find out whether the target is unused, and has production's release");
  const snapshot = context.snapshot();
  const answer = await context.host.shell(inspectionScript(snapshot, inspectServer(snapshot)));
  const facts = new HostFacts(answer.stdout);
  if (!facts.isComplete) {
    context.capture({ jobs_only: 'true' });
    throw new RebuildProblem(`The target could not be inspected. ${answer.error}`);
  }
  const obstacle = findObstacle({ ...context, snapshot, facts });
  context.capture({
    jobs_only: String(obstacle !== null),
    jobs_only_warning: obstacle === null ? '' : `${obstacle.text} ${describeLoss(snapshot)}`,
    missing_services: obstacle === null ? '' : listServices(snapshot).slice(0, MAX_SERVICES).join(' '),
  });
}

const listServices = (snapshot: Snapshot): string[] =>
  unitsOf(snapshot).flatMap(({ name, is_running }) => (is_running ? name : []));

function describeLoss(snapshot: Snapshot): string {
  const missing = ['packages, accounts, firewall and settings', ...snapshot.data.map(({ name }) => name)];
  const services = listServices(snapshot);
  const ofServices = services.length === 0 ? '' : ` These services will not run: ${listSome(services)}.`;
  return `Only the jobs of ${snapshot.system} are installed, without its ${listSome(missing)}.${ofServices}`;
}

/** The target is of use if it gets the server's containers, or if the server has nothing but jobs. */
function judgeForJobs({ snapshot, system, hasTenants }: Inspected, { text, fix, isForeign }: Obstacle): PlatformReport {
  const hasBackups = Object.keys(system?.backups ?? {}).length > 0;
  const hasOnlyJobs = serverOf(snapshot).jobs.length > 0 && !hasBackups && listServices(snapshot).length === 0;
  const toFinding = !isForeign && (hasTenants === true || hasOnlyJobs) ? warning : failed;
  return {
    findings: [{ ...toFinding('software', `${text} ${describeLoss(snapshot)}`, fix), is_jobs_only: true }],
    present: [],
    hasOwnFiles: true,
    remote: [],
    ownPorts: snapshot.workloads.flatMap(({ ports }) => ports.map(({ port }) => port)),
    diskNeeds: Object.fromEntries(dataFolders(snapshot).map((_, index) => [`folder-${index}`, 0])),
  };
}

function judgeDpkg({ snapshot, facts }: Inspected): RebuildFinding {
  const release = describeRelease(serverOf(snapshot).release);
  if (facts.all('interrupted').length > 0)
    return failed(
      'software',
      'dpkg is running on the target, or was interrupted.',
      'Wait, or run: dpkg --configure -a',
    );
  return passed('software', `The target runs ${release}. The software comes from this laptop.`, release);
}

export function judgeServer(inspected: Inspected): PlatformReport {
  const { snapshot, facts } = inspected;
  const obstacle = findObstacle(inspected);
  if (obstacle !== null) return judgeForJobs(inspected, obstacle);
  const units = judgeUnits(inspected);
  const copied = copiedServersOf(snapshot, inspected.system ?? {});
  const large = facts
    .all('large')
    .flatMap(([index]) => dataFolders(snapshot)[Number(index)] ?? [])
    // Even an empty server's directory is large, and loading dumps does not replace it.
    .filter((item) => !isPackagedDirectory(snapshot, item) || copied.some(({ id }) => id === item.files_of));
  const swapFiles = facts.all('lacks-swap').length > 0 ? swapFilesOf(snapshot) : [];
  const sizes = [...snapshot.images.map(({ size }) => size), ...swapFiles.map(({ bytes }) => bytes)];
  return {
    ...units,
    findings: [...judgeSystemd(inspected), judgeDpkg(inspected)],
    present: [
      ...units.present,
      ...large.map(({ name }) => `files in ${name}`),
      ...facts.all('merged').map(() => 'an earlier rebuild'),
    ],
    foreign: [...(units.foreign ?? []), ...listForeignUses(facts)],
    hasOwnFiles: true,
    // Mail servers conflict with each other, so the target's is removed.
    ownPorts: [...units.ownPorts, SMTP],
    diskNeeds: { ...units.diskNeeds, software: sizes.reduce((sum, size) => sum + size, 0) },
  };
}

// Finds what a target runs or stores beyond a provider's fresh image, whichever server is rebuilt on it.

/** Units without their suffix, and programs. They may be enabled without a package, and may listen on any address. */
const OF_FRESH_IMAGE = [
  '{ssh,ssh@*,sshd*,dropbear,systemd-*,tailscaled}',
  '{dhclient,dhcpcd*,ifup@*,networking,NetworkManager,avahi-daemon,rpcbind,rpc-statd}',
  '{chrony*,ntp*,openntpd}',
  '{containerd,docker,dockerd,podman,snap.lxd.*}',
  '{aegis,aliyun*,AssistDaemon,nova-agent,scaleway-*,scw-*,tat_agent,vultr*,xe-*}',
  ...AGENTS.flatMap((names) => [names, `snap.${names}`]),
];

/** These may also listen on the loopback address. A database server counts by its data. */
const LOCAL_ONLY = [
  '{exim4,postfix*,sendmail*,dma,cups*,dnsmasq,unbound}',
  '{postgres,mysqld,mariadbd,mongod,redis-server,valkey-server}',
];

export const FIND_USE: readonly string[] = [
  scriptFile(new URL('./find-use.sh', import.meta.url)),
  shellCommand(['find_use', grepPatternOf(OF_FRESH_IMAGE), grepPatternOf(LOCAL_ONLY)]),
];

export const listForeignUses = (facts: HostFacts): string[] => facts.all('foreign').map((words) => words.join(' '));
