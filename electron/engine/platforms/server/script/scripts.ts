/** The kit's files for the merge of a whole server. What depends on the target is computed there. */
import { scriptFile } from '../../../base/shell/script-file.ts';
import { ACCOUNT_FILES, formatTable, listUnmergedLines, parseAccounts } from '../account-files.ts';
import { OWN_PACKAGE_PATTERN } from '../name-patterns.ts';
import { MAX_PEOPLE } from '../rebuild/inspect-server.ts';
import { listStagedSettings } from '../rebuild/merge-settings.ts';
import { withNewInterface } from '../rebuild/settings-files.ts';
import { openSetup, planFiles, serverOf, TARGET_VERBS } from '../rebuild/target.ts';
import { SERVER } from '../rebuild/tasks.ts';
import type { TaskContext } from '../../../rebuild/task.ts';
import { KIT_PATHS } from '../../../runbooks/kit/kit-layout.ts';
import { describeRelease } from '../steps/model.ts';
import { FUNCTIONS, mergeTarget } from '../steps/server-target.ts';
import { task } from '../../../runbooks/system-file/rebuild/declared-tasks.ts';
import { keepCommand } from '../../../runbooks/system-file/rebuild/keep-files.ts';
import type { RebuildTarget } from '../../../runbooks/system-file/rebuild/rebuild-target.ts';
import { archiveOf, filesOfArchive, type OwnerNames } from '../../../snapshots/store/files-archive.ts';
import { listStoredLayers } from '../../../snapshots/store/layer-images.ts';
import { blobName } from '../../../snapshots/store/oci.ts';
import { type ConfigFile, fileOfRoot } from '../../../snapshots/store/source.ts';
import { demand, NOT_ROOT, refuse } from '../../../features/printed-steps/check-script.ts';
import type { HostScripts, ScriptParts } from '../../../features/printed-steps/host-scripts.ts';
import { fillPlaceholders, withPlaceholders } from '../../../features/printed-steps/old-addresses.ts';
import type { OpenSnapshot } from '../../../features/printed-steps/procedure.ts';
import { offlineContext, type Rebuild, Recorder } from '../../../features/printed-steps/recorder.ts';
import { quote, quoteAll, shellScript } from '../../../features/printed-steps/shell-syntax.ts';
import { systemdScripts } from '../../systemd/script/scripts.ts';

const PLANNERS = {
  'plan-merge.sh': scriptFile(new URL('./plan-merge.sh', import.meta.url)),
  'merge-accounts.pl': scriptFile(new URL('./merge-accounts.pl', import.meta.url)),
  'plan-packages.pl': scriptFile(new URL('./plan-packages.pl', import.meta.url)),
};
const ADAPT_SETTINGS = scriptFile(new URL('./adapt-settings.sh', import.meta.url));
const IN_USE = 'The server is in use, or has an earlier rebuild. Use a newly installed one.';
/** `start-support.sh` prints the kind of whatever has failed. */
const REPORT_SUPPORT = String.raw`s/^mail$/ACTION NEEDED: outgoing mail could not be held./; s/^(mount|device|start|restart)$/ACTION NEEDED: a \1 that the services may need has failed on the server./`;

const toLines = (lines: readonly string[]): string => lines.map((line) => `${line.replace(/\p{C}/gu, '?')}\n`).join('');

/** The sources have these exceptions too, but lose them with their comments. */
const toScript = (lines: readonly string[]): string =>
  ['#!/bin/sh', '# shellcheck disable=SC1003,SC2016,SC2034,SC2086,SC2120,SC2154', ...lines, ''].join('\n');

export function serverScripts(rebuild: Rebuild): ScriptParts {
  const { release } = serverOf(rebuild.snapshot);
  return {
    ...systemdScripts(rebuild),
    platform: SERVER,
    target: (site) => ({ ...mergeTarget(site), describe: () => [] }),
    softwareTests: () => [
      NOT_ROOT,
      demand(`^release ${release}$`, `The server does not run ${describeRelease(release)}.`),
      demand('^systemd ', 'The server does not run systemd.'),
      refuse('^interrupted$', 'dpkg is running, or was interrupted. Wait, or run: dpkg --configure -a'),
      refuse('^(containers|merged|large|database|site)( |$)', IN_USE),
      `[ "$(echo "$facts" | grep -c '^person ')" -le ${MAX_PEOPLE} ] || problem ${quote(IN_USE)}`,
    ],
  };
}

/** Of several names for an id, the first counts. */
function ownerNamesOf({ snapshot }: Rebuild): OwnerNames {
  const { accounts, groups } = serverOf(snapshot);
  return {
    users: new Map(accounts.toReversed().map(({ uid, name }) => [uid, name])),
    groups: new Map(groups.toReversed().map(({ gid, name }) => [gid, name])),
  };
}

async function mergeArchive(context: TaskContext): Promise<Buffer> {
  const { status, diversions } = await openSetup(context);
  const { files } = await context.open();
  const accounts = parseAccounts(files);
  const unmerged = listUnmergedLines(files);
  return archiveOf([
    ...Object.entries(PLANNERS).map(([name, text]) => fileOfRoot(`/${name}`, text)),
    ...ACCOUNT_FILES.map((name) => fileOfRoot(`/production/${name}`, formatTable(accounts[name]))),
    ...unmerged.map(({ copy }) => copy),
    fileOfRoot(
      '/warnings',
      toLines(unmerged.map(({ summary, advice }) => `Warning: Production's ${summary} ${advice}`)),
    ),
    fileOfRoot('/production/status', status),
    fileOfRoot('/production/diversions', diversions),
    fileOfRoot('/own-packages', OWN_PACKAGE_PATTERN),
    ...planFiles({ held: serverOf(context.snapshot()).cron_files }),
  ]);
}

/** `adapt-settings.sh` replaces the login and the interface. */
const listStaged = (context: TaskContext): Promise<ConfigFile[]> =>
  listStagedSettings(context, { operator: { account: 'root', port: '22' }, interfaces: [] });

const isPlanList = ({ path }: ConfigFile): boolean => /^\/\.plan\/[^/]+$/u.test(path);

async function settingsArchive(context: TaskContext, names: OwnerNames): Promise<Buffer> {
  const logs = (await openSetup(context)).logs.map(
    ({ uid, gid, mode, path }) =>
      `${names.users.get(uid) ?? uid}:${names.groups.get(gid) ?? gid} ${mode.toString(8)} ${path}`,
  );
  const staged = await listStaged(context);
  const settings = withPlaceholders(
    context.snapshot(),
    staged.filter((file) => !isPlanList(file)),
  );
  return archiveOf([...settings, ...staged.filter(isPlanList), ...planFiles({ logs })], names);
}

async function adaptScript(context: TaskContext): Promise<string> {
  const { interface: old } = await openSetup(context);
  const files = (await listStaged(context))
    .filter((file) => !isPlanList(file))
    .map((file) => ({ ...file, path: `root${file.path}`.replace(/^root\/\.plan/u, 'plan') }));
  const withInterface = files.filter((file) => withNewInterface(file, old, '') !== file);
  return toScript([
    'attack=$2',
    FUNCTIONS,
    TARGET_VERBS,
    ADAPT_SETTINGS,
    quoteAll(['replace_interface', old, ...withInterface.map(({ path }) => path)]),
    ...fillPlaceholders(context.snapshot(), files),
  ]);
}

export function addMergeFiles(rebuild: Rebuild, target: RebuildTarget): void {
  const { procedure, snapshot } = rebuild;
  const names = ownerNamesOf(rebuild);
  const formatIds = (ids: ReadonlyMap<number, string>): string =>
    toLines([...ids].map(([id, name]) => `${name}:${id}`));
  for (const { task: own, run = [] } of [...target.installSoftware(), ...target.install()]) {
    const [program, , code = '', , ...args] = run;
    if (own !== undefined && program === 'sh')
      procedure.file(`${own.name}.sh`, () => toScript([`set -- ${quoteAll(args)}`, code]));
  }
  procedure.file('layers.txt', () => {
    const layers = listStoredLayers(procedure.facts.store.images, snapshot);
    return toLines(
      layers.map(({ kind, name, blob }) => `${kind} ${KIT_PATHS.images}/${blobName(blob.digest)} ${name}`),
    );
  });
  procedure.file('passwd.txt', () => formatIds(names.users));
  procedure.file('group.txt', () => formatIds(names.groups));
  procedure.file('target-verbs.sh', () => toScript([TARGET_VERBS, '"do_$1"']));
  procedure.file('adapt-settings.sh', (open) => adaptScript(offlineContext(rebuild, { open })));
  procedure.secretFile('merge.tar', (open) => mergeArchive(offlineContext(rebuild, { open })));
  procedure.secretFile('settings.tar', (open) => settingsArchive(offlineContext(rebuild, { open }), names));
}

/** A restore replaces a folder entirely, including the settings in it. */
async function putBackSettings(rebuild: Rebuild, open: OpenSnapshot): Promise<string[]> {
  const recorder = new Recorder(rebuild, open);
  const [archive] = await recorder.inputsOf(task('files-in-data', { folders: 'all' }));
  if (archive == null) return [];
  const [digests] = await recorder.inputsOf(task('keep-files-in-data', { folders: 'all' }));
  const files = (await filesOfArchive(archive)) ?? [];
  const named = await archiveOf(withPlaceholders(rebuild.snapshot, files), ownerNamesOf(rebuild));
  return [
    `printf %s ${quote(digests?.toString() ?? '')} | ${quoteAll(keepCommand(rebuild.system.system))}`,
    `echo ${named.toString('base64')} | base64 -d | (umask 022; tar -xpf - --warning=no-timestamp -C /)`,
    ...fillPlaceholders(rebuild.snapshot, files),
  ];
}

/** Its argument is `ADDRESSES`. It has settings, so it must be stored encrypted. */
export async function startScript(rebuild: Rebuild, scripts: HostScripts, open: OpenSnapshot): Promise<string> {
  return shellScript([
    ...(await putBackSettings(rebuild, open)),
    `trap ${quote(`echo "$output" | sed -E ${quote(REPORT_SUPPORT)}`)} EXIT`,
    `output=$(\n${await scripts.start(open)})`,
  ]);
}
