/** Schedules the nightly run together with all that it needs: its secrets, and read-only access to production. */
import { dirname, join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { NightlySetup, TimerSystem } from '../../../contract/nightly.ts';
import { systemName } from '../../../contract/wording.ts';
import { readDeviceKey } from '../../audit-log/journal/device-key.ts';
import { deriveUnlockKey } from '../../audit-log/journal/wrap-device-key.ts';
import { toActorId } from '../../audit-log/people/people.ts';
import { isFile } from '../../base/files/file-access.ts';
import { accountName } from '../../base/platform/account-name.ts';
import { partsOfCredential } from '../../base/secrets/keychain.ts';
import { unlockCredentialFile } from '../../data-folder/open/one-passphrase.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { readTimer, type Timer, valuesOfFlag } from '../../data-folder/open/read-timer.ts';
import { requireChannels } from './deliver-result.ts';
import { runSystemProgram } from './run-system-program.ts';
import { previewTimer, removeUnusedSecrets, saveTimerSecret, secretsFolder } from './timer.ts';
import { listUncopied, listWithoutAccess } from './view-nightly.ts';
import { parseWebhookUrl } from './webhook.ts';
import { installReadOnlyAccess } from '../servers/install-access.ts';
import { composeTimer, setNightlyTimer, type TimerRequest } from './schedule.ts';

/**
 * Invalid input is refused before anything changes in production. The secrets of `setup` are zeroed.
 * @returns Why a key or role could not be installed. The schedule is saved anyway.
 */
export async function setUpNightly(folder: DataFolder, setup: NightlySetup, signal: AbortSignal): Promise<string[]> {
  const host = folder.options;
  const { webhook, passphrase } = setup;
  const by = setup.by || accountName();
  try {
    if (webhook instanceof Uint8Array && parseWebhookUrl(new TextDecoder().decode(webhook).trim()) === null)
      throw new EngineError('usage', 'The webhook URL is invalid.', {
        hint: 'Paste the whole URL, including https://.',
      });
    const request = { ...prepareRequest(folder, setup), ...(await prepareKeyFiles(folder, passphrase)) };
    requireChannels(host, request);
    const timer = await composeTimer(host, request);
    previewTimer(host, timer);

    if (passphrase instanceof Uint8Array) await copyFromKeyring(folder, timer.system, by);
    const problems = await installAccess(folder, { ...setup, by }, signal);
    // The dry run reports it if this fails.
    if (setup.lingers) await runSystemProgram(host, ['loginctl', 'enable-linger']);
    await setNightlyTimer(host, request);
    return problems;
  } finally {
    for (const secret of [webhook, passphrase]) if (secret instanceof Uint8Array) secret.fill(0);
    removeUnusedSecrets(host);
  }
}

function prepareRequest({ options: host }: DataFolder, setup: NightlySetup): TimerRequest {
  const before = readTimer(host);
  const [formerWebhook] = valuesOfFlag(before, '--webhook-file');
  const keptWebhook = setup.webhook === 'keep' ? formerWebhook : undefined;
  const webhookFile =
    setup.webhook instanceof Uint8Array ? saveTimerSecret(host, 'webhook', setup.webhook) : keptWebhook;
  return {
    ...(before !== null && terminalOptionsOf(before)),
    at: setup.at,
    mail: setup.mail.match(/[^\s,;]+/gu) ?? [],
    prometheus: setup.prometheus || undefined,
    webhookFile,
    webhookService: webhookFile === undefined ? undefined : setup.webhook_service || undefined,
  };
}

/** The passphrase itself is never saved, because it may also sign as a person. */
async function prepareKeyFiles(
  folder: DataFolder,
  passphrase: NightlySetup['passphrase'],
): Promise<Pick<TimerRequest, 'vaultPassphraseFile' | 'devicePassphraseFile'>> {
  const { options: host, credentials, dataDir } = folder;
  const before = readTimer(host);
  const [vault] = valuesOfFlag(before, '--vault-passphrase-file');
  const [device] = valuesOfFlag(before, '--device-passphrase-file');
  if (passphrase === 'keep') return { vaultPassphraseFile: vault, devicePassphraseFile: device };
  // A file that the user has passed to `timer set` stays.
  if (passphrase === null) return dirname(device ?? '') === secretsFolder(host) ? {} : { devicePassphraseFile: device };
  await unlockCredentialFile(folder, passphrase);
  const jobKey = await folder.exclusively(() => credentials.vault.provideJobKey());
  const { wrapped } = readDeviceKey(join(dataDir, 'keys'));
  const unlockKey = wrapped && (await deriveUnlockKey(wrapped, passphrase));
  return {
    vaultPassphraseFile: saveTimerSecret(host, 'credentials', jobKey),
    devicePassphraseFile: unlockKey === null ? device : saveTimerSecret(host, 'device', unlockKey),
  };
}

/** The form has no fields for these options of `timer set`, and must not drop them. */
function terminalOptionsOf(timer: Timer): Partial<TimerRequest> {
  const { argv, limit_s } = timer.job;
  const [olderEvery] = valuesOfFlag(timer, '--older-every');
  return {
    system: timer.system,
    skip: valuesOfFlag(timer, '--skip'),
    runbooks: valuesOfFlag(timer, '--runbooks'),
    // A window that was started from the desktop may lack the variables of the shell.
    networkFile: valuesOfFlag(timer, '--network-file').find(isFile),
    onlyProblems: argv.includes('--only-problems'),
    ...(olderEvery !== undefined && { olderEvery: Number(olderEvery) }),
    ...(limit_s !== undefined && { timeLimit: limit_s }),
  };
}

async function copyFromKeyring(folder: DataFolder, system: TimerSystem, by: string): Promise<void> {
  const { credentials } = folder;
  for (const { name } of listUncopied(folder, system)) {
    const [service, account] = partsOfCredential(name);
    const stored = await credentials.keyring.read(service, account);
    if (stored.kind !== 'found')
      throw new EngineError('waiting', `Credential ${name} cannot be read from the keyring.`, {
        hint: 'Unlock the keyring, or replace or remove the credential under Settings.',
      });
    await folder.exclusively(() => credentials.set(name, stored.bytes, toActorId(by), 'vault'));
  }
}

async function installAccess(folder: DataFolder, setup: NightlySetup, signal: AbortSignal) {
  const { installs_keys, installs_server_keys, role, by } = setup;
  const { without_key, without_server_key, without_role } = listWithoutAccess(folder);
  const results = await installReadOnlyAccess(folder, {
    systems: [
      ...(installs_keys ? without_key : []),
      ...(installs_server_keys ? without_server_key : []),
      ...(role === 'none' ? [] : without_role),
    ],
    allowsServerKeys: installs_server_keys,
    allowsExec: role === 'exec',
    listsCluster: without_role.length > 1,
    by,
    signal,
  });
  return results.flatMap(({ system, problem }) => (problem === null ? [] : `${systemName(system)}: ${problem}`));
}
