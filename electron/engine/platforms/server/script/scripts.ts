/** The kit's files for the merge of a whole server. What depends on the target is computed there. */
import { accountsArchive, type MergeRequest, ownerNamesOf, settingsArchive } from '../merge/request.ts';
import { MAX_PEOPLE } from '../rebuild/inspect-server.ts';
import { openRequest, programWithHardLinks, selectLayersInData } from '../rebuild/merge-tasks.ts';
import { serverOf } from '../rebuild/server-snapshot.ts';
import { SERVER } from '../rebuild/tasks.ts';
import { KIT_PATHS } from '../../../runbooks/kit/kit-layout.ts';
import { describeRelease } from '../../../runbooks/system-file/platforms/server-model.ts';
import { CALL_MERGE } from '../steps/merge-command.ts';
import { mergeTarget } from '../steps/server-target.ts';
import { task } from '../../../runbooks/system-file/rebuild/declared-tasks.ts';
import { keepCommand } from '../../../runbooks/system-file/rebuild/keep-files.ts';
import { archiveOf, filesOfArchive } from '../../../snapshots/store/files-archive.ts';
import { listStoredLayers } from '../../../snapshots/store/layer-images.ts';
import { blobName } from '../../../snapshots/store/oci.ts';
import { demand, NOT_ROOT, refuse } from '../../../script-writer/check-script.ts';
import type { HostScripts, ScriptParts } from '../../../script-writer/host-scripts.ts';
import { fillPlaceholders, withPlaceholders } from '../../../script-writer/old-addresses.ts';
import type { OpenSnapshot } from '../../../script-writer/procedure.ts';
import { offlineContext, type Rebuild, Recorder } from '../../../script-writer/recorder.ts';
import { quote, quoteAll, shellScript } from '../../../script-writer/shell-syntax.ts';
import { systemdScripts } from '../../systemd/script/scripts.ts';

const STAGED_SETTINGS = '/settings.blackstart-stage/root';
const IN_USE = 'The server is in use, or has an earlier rebuild. Use a newly installed one.';
/** `start-support.sh` prints the kind of whatever has failed. */
const REPORT_SUPPORT = String.raw`s/^mail$/ACTION NEEDED: outgoing mail could not be held./; s/^(mount|device|start|restart)$/ACTION NEEDED: a \1 that the services may need has failed on the server./`;

const toLines = (lines: readonly string[]): string => lines.map((line) => `${line.replace(/\p{C}/gu, '?')}\n`).join('');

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
      refuse('^(containers|merged|large|database|site|foreign)( |$)', IN_USE),
      `[ "$(echo "$facts" | grep -c '^person ')" -le ${MAX_PEOPLE} ] || problem ${quote(IN_USE)}`,
    ],
  };
}

/** Its argument is `ADDRESSES`. */
function addressScript({ snapshot }: Rebuild, { settings }: MergeRequest): string {
  const staged = settings.map((file) => ({ ...file, path: `.${file.path}` }));
  return shellScript([`cd ${STAGED_SETTINGS} || exit`, ...fillPlaceholders(snapshot, staged)]);
}

export function addMergeFiles(rebuild: Rebuild): void {
  const { procedure, snapshot } = rebuild;
  const names = ownerNamesOf(serverOf(snapshot));
  const requestOf = (open: OpenSnapshot): Promise<MergeRequest> => openRequest(offlineContext(rebuild, { open }));
  const formatIds = (ids: ReadonlyMap<number, string>): string =>
    toLines([...ids].map(([id, name]) => `${name}:${id}`));
  procedure.file('layers.txt', () => {
    const layers = listStoredLayers(procedure.facts.store.images, snapshot);
    const inData = selectLayersInData(layers, snapshot).map((layer) => ({ ...layer, kind: 'in-data' }));
    return toLines(
      [...layers, ...inData].map(
        ({ kind, name, blob }) => `${kind} ${KIT_PATHS.images}/${blobName(blob.digest)} ${name}`,
      ),
    );
  });
  procedure.file('passwd.txt', () => formatIds(names.users));
  procedure.file('group.txt', () => formatIds(names.groups));
  procedure.file('call-merge.sh', () => `#!/bin/sh\n# shellcheck disable=SC2086\n${CALL_MERGE}\n`);
  procedure.file('fill-addresses.sh', async (open) => addressScript(rebuild, await requestOf(open)));
  procedure.secretFile('merge.tar', (open) => programWithHardLinks(offlineContext(rebuild, { open })));
  procedure.secretFile('accounts.tar', async (open) => accountsArchive(await requestOf(open)));
  procedure.secretFile('settings.tar', async (open) => {
    const request = await requestOf(open);
    return settingsArchive({ ...request, settings: withPlaceholders(snapshot, request.settings) });
  });
}

/** A restore replaces a folder entirely, including the settings in it. */
async function putBackSettings(rebuild: Rebuild, open: OpenSnapshot): Promise<string[]> {
  const recorder = new Recorder(rebuild, open);
  const [archive] = await recorder.inputsOf(task('files-in-data', { folders: 'all' }));
  if (archive == null) return [];
  const [digests] = await recorder.inputsOf(task('keep-files-in-data', { folders: 'all' }));
  const files = (await filesOfArchive(archive)) ?? [];
  const named = await archiveOf(withPlaceholders(rebuild.snapshot, files), ownerNamesOf(serverOf(rebuild.snapshot)));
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
