/** Everything on a server outside its containers: software, accounts, settings, services, databases, jobs and files. */
import { ANNOUNCE_HOST_KEY } from '../../../contract/rebuild-offers.ts';
import type { WholeServer } from '../../../contract/snapshot.ts';
import { onHost } from '../../rebuild/on-host.ts';
import type { SettingsOf } from '../../runbooks/system-file/platforms/platform-model.ts';
import { SERVER_MODEL } from '../../runbooks/system-file/platforms/server-model.ts';
import { type Candidate, type Discovery, HOST_TARGET } from '../../snapshots/sources/candidate.ts';
import { readHostFacts } from '../../snapshots/sources/host-facts.ts';
import type { ProductionHost } from '../../snapshots/sources/production-host.ts';
import { type KeyRequest, prepareReadOnlyKey } from '../../snapshots/sources/read-only-key.ts';
import { accessTo } from '../../snapshots/sources/source-request.ts';
import { measureOnHost } from '../measure-on-host.ts';
import type { Platform } from '../platform.ts';
import { SYSTEMD_PLANNING } from '../systemd/planning.ts';
import { listServerInstances } from './instances.ts';
import { serverSource } from './read/server-source.ts';
import { SERVER_SUBJECT, WHOLE_SERVER_VERBS } from './read/subject.ts';
import { isJobsOnly } from './rebuild/jobs-only.ts';
import { WHOLE_SERVER } from './server-item.ts';
import { measureServer } from './measure/read-state.ts';
import { pluralize } from '../../../contract/wording.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { listChangesElsewhere } from './site/other-servers.ts';
import { listOfferedKeys } from './rebuild/host-keys.ts';
import { listRestoredFolders } from './rebuild/restored-folders.ts';
import type { SiteHandover } from '../../../contract/rebuild.ts';
import { toItemLine } from '../../audit-log/action-items/reduce-action-items.ts';
import { listServerRecords } from './site/dns/search-servers.ts';
import type { RebuildContext } from '../../rebuild/context.ts';
import { SERVER } from './rebuild/rebuild-server.ts';

const CHECK_JOBS = scriptFile(new URL('./measure/check-jobs.sh', import.meta.url));
/** The hand-over must fit into one event of the audit log. */
const MAX_ACTION_ITEMS = 8;

/** The cutover repeats what the merge has left to do, because few operators read the output of a step that succeeded. */
async function listActionItems(context: RebuildContext, elsewhere: readonly string[]): Promise<string[]> {
  const listed = elsewhere.map(toItemLine);
  const raised = (context.records?.listActionItems() ?? []).filter((title) => !listed.includes(title));
  const more = raised.length > MAX_ACTION_ITEMS ? ['Review the other action items of this run'] : [];
  const isOffered = (await listOfferedKeys(context)).length > 0;
  return [...raised.slice(0, MAX_ACTION_ITEMS), ...more, ...(isOffered ? [] : [ANNOUNCE_HOST_KEY])];
}

async function listOwnWork(context: RebuildContext): Promise<Partial<SiteHandover>> {
  if (isJobsOnly(context)) return {};
  const elsewhere = await listChangesElsewhere(context);
  context.records?.raiseActionItems(elsewhere);
  return { ...(await listServerRecords(context)), elsewhere, action_items: await listActionItems(context, elsewhere) };
}

const REBUILD = onHost(SERVER, listOwnWork);

export const SERVER_PLATFORM: Platform<SettingsOf<'server'>, WholeServer> = {
  ...REBUILD,
  listRestoredFolders,
  // Even a new server has dozens of files that production's replace.
  async handOver(context) {
    const { kept = [], ...rest } = await REBUILD.handOver(context);
    const folder = {
      original: pluralize(kept.length, 'file', 'files'),
      copy: `/var/lib/blackstart-kept/${context.system.system}`,
    };
    const hasHostKeys = (await listOfferedKeys(context)).length > 0;
    return { ...rest, kept: kept.length === 0 ? [] : [folder], ...(hasHostKeys && { has_host_keys: true }) };
  },
  model: SERVER_MODEL,
  discovery: {
    noun: 'server',
    onHost: {
      verbs: WHOLE_SERVER_VERBS,
      find: discoverServer,
      items: () => [WHOLE_SERVER],
    },
  },
  planning: {
    ...SYSTEMD_PLANNING,
    prepare: (...given) => ({
      ...SYSTEMD_PLANNING.prepare(...given),
      title: 'Install the software',
      steps: ['install-packages'],
    }),
    // A folder such as /home has many owners, and each follows its name.
    filesTarget: (plan, item) => SYSTEMD_PLANNING.filesTarget(plan, { ...item, owner: null }),
  },
  measuring: measureOnHost<SettingsOf<'server'>>({
    access: accessTo,
    subject: () => SERVER_SUBJECT,
    instances: listServerInstances,
    rebuiltVerbs: CHECK_JOBS,
    server: measureServer,
    files: async (host, request) => (await import('../systemd/measure/files.ts')).measureFiles(host, request),
    databases: async (host) => (await import('../systemd/measure/databases.ts')).reachDatabases(host),
  }),
  hostAccess: accessTo,
  openSource: (folder, request) => serverSource(accessTo(folder, request), request),

  async prepareReadOnlyAccess(folder, request, signal) {
    const key: KeyRequest = {
      system: request.system,
      access: accessTo(folder, request),
      subject: SERVER_SUBJECT,
      read: (access) => serverSource(access, request).read(signal),
      scope: () => ({ paths: [], images: [], units: [] }),
    };
    return { ...(await prepareReadOnlyKey(key, signal)), paths: ['/'] };
  },

  claims: () => [{ name: "the server's accounts and settings" }],
};

async function discoverServer(host: ProductionHost): Promise<Discovery> {
  if ((await host.ask('release')).status !== 0) return { candidates: [], problems: [] };
  const { name, os } = await readHostFacts(host);
  const candidate: Candidate = {
    kind: 'server',
    name: name.replace(/\..*/u, ''),
    detail: os,
    workloads: [],
    isRunning: true,
    isSecondary: true,
    settings: { server: 'all', on: HOST_TARGET },
  };
  return { candidates: [candidate], problems: [] };
}
