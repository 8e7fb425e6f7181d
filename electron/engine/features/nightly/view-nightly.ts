/** Describes the nightly schedule, and what it still lacks. */
import { NIGHTLY_TIME } from '../../../contract/add-server.ts';
import { isCluster } from '../../../contract/cluster-address.ts';
import type { Credential } from '../../../contract/credentials.ts';
import { type NightlyView, type TimerSystem, WebhookService } from '../../../contract/nightly.ts';
import { SNAPSHOT_CREDENTIAL } from '../../../contract/snapshot.ts';
import { readCredentialsState } from '../../audit-log/credentials/credentials-state.ts';
import { isJobKey, readJobCopy } from '../../audit-log/credentials/job-copy.ts';
import { isFile, tryReadText } from '../../base/files/file-access.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { listOwnSystemFiles, listWholeServers } from '../../data-folder/open/own-system-files.ts';
import { readTimer, valuesOfFlag } from '../../data-folder/open/read-timer.ts';
import { LAPTOP_SITE, siteOfSystem } from '../../runbooks/system-file/site-of.ts';
import { warnOfLingering } from './lingering.ts';
import { NO_NETWORK_FILE } from './network-file.ts';
import { detectTimerSystem, hasLauncher, isTimerActive, previewTimer } from './timer.ts';
import { runsWithoutLogin } from './try-schedule.ts';

const LOCKED = 'The job cannot read the stored credentials until you enter your passphrase in the schedule form.';
const NO_WEBHOOK = 'The file with the webhook URL is missing. Enter the URL again.';

/** Returns the keyring's credentials that the job cannot read, and that have no current copy in the credential file. */
export function listUncopied({ journal }: DataFolder, system: TimerSystem): Credential[] {
  if (!runsWithoutLogin({ system })) return [];
  const { setting, credentials } = readCredentialsState(journal);
  return credentials.filter(({ name, at }) => {
    const copy = credentials.find((one) => one.name === name && one.place === 'vault');
    // The value in the selected store is the one that counts, and a snapshot key is never overwritten.
    return copy === undefined || (copy.at < at && setting !== 'vault' && name !== SNAPSHOT_CREDENTIAL);
  });
}

export function listWithoutAccess({
  library,
}: DataFolder): Pick<NightlyView, 'without_key' | 'without_server_key' | 'without_role'> {
  const files = listOwnSystemFiles(library);
  const servers = listWholeServers(files);
  const lacking = files.flatMap(({ definition: { system, snapshot }, runbooks }) => {
    const site = siteOfSystem(runbooks) ?? LAPTOP_SITE;
    return snapshot === undefined || snapshot.identity !== undefined || site === LAPTOP_SITE ? [] : { system, site };
  });
  const onHosts = lacking.filter(({ site }) => !isCluster(site)).map(({ system }) => system);
  return {
    without_key: onHosts.filter((system) => !servers.includes(system)),
    without_server_key: onHosts.filter((system) => servers.includes(system)),
    without_role: lacking.filter(({ site }) => isCluster(site)).map(({ system }) => system),
  };
}

function judgePassphrase(folder: DataFolder, system: TimerSystem, isSaved: boolean): NightlyView['passphrase'] {
  if (listUncopied(folder, system).length > 0) return 'missing';
  if (isSaved) return 'saved';
  return folder.credentials.list().some(({ place }) => place === 'vault') ? 'missing' : 'not-needed';
}

/** A passphrase file of the user's is not tried, because that takes a second. */
async function opensCredentials({ credentials }: DataFolder, file: string | undefined): Promise<boolean> {
  if (file === undefined || !isFile(file)) return false;
  const secret = Buffer.from(tryReadText(file) ?? '');
  if (!isJobKey(secret)) return true;
  const entries = await readJobCopy(credentials.vault.path, secret);
  for (const bytes of entries?.values() ?? []) bytes.fill(0);
  return entries !== null;
}

export async function viewNightly(folder: DataFolder): Promise<NightlyView> {
  const host = folder.options;
  const timer = readTimer(host);
  const system = timer?.system ?? (await detectTimerSystem(host));
  const isActive = timer !== null && hasLauncher(timer) && (await isTimerActive(host, timer));
  const [keyFile] = valuesOfFlag(timer, '--vault-passphrase-file');
  const passphrase = judgePassphrase(folder, system, await opensCredentials(folder, keyFile));
  const webhooks = valuesOfFlag(timer, '--webhook-file');
  const warnings = [
    ...(passphrase === 'missing' ? [LOCKED] : []),
    ...(webhooks.every(isFile) ? [] : [NO_WEBHOOK]),
    ...(valuesOfFlag(timer, '--network-file').every(isFile) ? [] : [NO_NETWORK_FILE]),
    ...(timer?.warnings ?? []),
  ];
  return {
    schedule: isActive ? { note: previewTimer(host, timer).note, warnings } : null,
    settings: {
      at: timer?.job.at ?? NIGHTLY_TIME,
      mail: valuesOfFlag(timer, '--mail').join(', '),
      prometheus: valuesOfFlag(timer, '--prometheus')[0] ?? '',
      webhook_service: WebhookService.safeParse(valuesOfFlag(timer, '--webhook-service')[0]).data ?? '',
    },
    has_webhook: webhooks.some(isFile),
    passphrase,
    ...listWithoutAccess(folder),
    needs_login: (await warnOfLingering(host, system)).length > 0,
  };
}
