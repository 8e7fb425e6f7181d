/** Gives a rebuilt server production's SSH host keys at the cutover, if the operator has asked for them. */
import { HostKey } from '../../../../contract/host-key.ts';
import { ANNOUNCE_HOST_KEY, OLD_HOST_KEYS } from '../../../../contract/rebuild-offers.ts';
import { fingerprintOf } from '../../../base/tool/ssh/connect-failure.ts';
import { findSshRoute } from '../../../base/tool/ssh/ssh-route.ts';
import type { HostAddress } from '../../../runbooks/system-file/rebuild/host-params.ts';
import { archiveOf } from '../../../snapshots/store/files-archive.ts';
import { type ConfigFile, fileOfRoot, privateFileOfRoot } from '../../../snapshots/store/source.ts';
import { contentOf, listHostKeys } from '../own-files.ts';
import { callMerge } from './call-merge.ts';
import { isJobsOnly } from './jobs-only.ts';
import { setupOf } from './server-snapshot.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';
import { uploadProgram } from './merge-server.ts';

/** In OpenSSH's order of preference. */
const PUBLIC_KEYS = ['ed25519', 'ecdsa', 'rsa'].map((type) => `/etc/ssh/ssh_host_${type}_key.pub`);
const SSH_PORT = 22;

/** After an attack, the intruder may have the keys. */
export async function listOfferedKeys(context: RebuildContext): Promise<ConfigFile[]> {
  if (isJobsOnly(context) || context.records?.isAttack() !== false) return [];
  const keys = listHostKeys(setupOf(await context.open()));
  if (!keys.some(({ path }) => PUBLIC_KEYS.includes(path))) return [];
  return keys.map((key) => (key.path.endsWith('.pub') ? fileOfRoot : privateFileOfRoot)(key.path, contentOf(key)));
}

/** Returns null for a malformed key. */
async function describeKey(
  keys: readonly ConfigFile[],
  now: HostAddress,
  { env }: RebuildContext,
): Promise<HostKey | null> {
  const [preferred] = PUBLIC_KEYS.flatMap((path) => keys.filter((key) => key.path === path));
  const [type, key = ''] = Buffer.from(preferred?.content ?? [])
    .toString()
    .split(/\s+/u);
  const fingerprint = fingerprintOf(key);
  const options = now.port === '' ? [] : ['-p', now.port];
  const route = await findSshRoute({ destination: now.destination, options }, env);
  const { host, port } = 'obstacle' in route ? { host: now.host, port: Number(now.port || SSH_PORT) } : route;
  const name = port === SSH_PORT ? host : `[${host}]:${port}`;
  return HostKey.safeParse({ host: name, type, key, fingerprint, former: null }).data ?? null;
}

export async function settleHostKeys(context: RebuildContext): Promise<void> {
  const { records, hosts, values, print } = context;
  if (records === null || hosts === null || isJobsOnly(context)) return;
  const isWanted = readValue(values, 'host_keys') === OLD_HOST_KEYS;
  const keys = isWanted ? await listOfferedKeys(context) : [];
  const trusted = keys.length === 0 ? null : await describeKey(keys, hosts.now, context);
  if (trusted === null) {
    if (isWanted)
      print("Production's SSH host keys are not used, because of the attack or because the snapshot lacks them.");
    records.raiseActionItems([ANNOUNCE_HOST_KEY]);
    return;
  }
  await context.begin("Install production's SSH host keys");
  // This opens the connection while the laptop still trusts the new server's key.
  await uploadProgram(context);
  records.acceptHostKey(trusted);
  await callMerge(context, ['install-host-keys'], { archive: await archiveOf(keys) });
  print(`The server has production's SSH host keys: ${trusted.fingerprint}.`);
}
