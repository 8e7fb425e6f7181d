/** Finds out which secrets of a decrypted snapshot have the same value, and which files hold private keys. */
import { createHmac, hash } from 'node:crypto';
import { posix } from 'node:path';
import { type Snapshot, SNAPSHOT_KEY } from '../../contract/snapshot.ts';
import { engineOfServer } from '../databases/registry.ts';
import { modelOf } from '../runbooks/system-file/platforms/models.ts';
import { findLogins } from '../snapshots/checks/data/find-logins.ts';
import type { OpenedSnapshot } from '../snapshots/store/source.ts';
import type { Examination, Examined } from './restored-secrets.ts';

/** Matches PEM, a service account's JSON, WireGuard, age and Tailscale. It is also valid for `grep -E`. */
export const PRIVATE_KEY =
  /(^ *|"private_key": ?")-----BEGIN [A-Z ]*PRIVATE KEY|^ *PrivateKey *=|^AGE-SECRET-KEY-|"_machinekey":/mu;
/** A password can start with a dollar sign too, so a name without braces must have an underscore. */
const REFERENCE = /^["']?\$(?:\{\w+\}|[A-Z][A-Z\d]*_[A-Z\d_]+|\(.+\))["']?(?: |$)/u;
const MAX_FILE_BYTES = 256 * 1024;

interface ExamineRequest {
  snapshot: Snapshot;
  opened: OpenedSnapshot;
  incident: string;
  /** The values of the run's own secrets, including the snapshot key. */
  ofRun: ReadonlyMap<string, string>;
  /** The SHA-256 of each key file in the restored data. */
  restoredKeys: ReadonlyMap<string, string>;
}

export async function examineSecrets(request: ExamineRequest): Promise<Examination> {
  const { snapshot, opened, incident, ofRun, restoredKeys } = request;
  // Testing a guess against an id takes the key that decrypts the value itself.
  const key = ofRun.get(SNAPSHOT_KEY) ?? crypto.randomUUID();
  const identify = (value: string): Examined => ({
    value_id: createHmac('sha256', key).update(`rotation\0${incident}\0${value}`).digest('hex').slice(0, 16),
  });
  const identifyAll = (values: Iterable<readonly [string, string]>): Map<string, Examined> =>
    new Map(Array.from(values, ([name, value]) => [name, identify(value)]));
  // The files of a cluster's snapshot are its objects, which are listed as secrets or certificates.
  const texts = (modelOf(snapshot).site === 'cluster' ? [] : opened.files)
    .filter(({ content }) => content.length < MAX_FILE_BYTES)
    .map(({ path, kind, content }) => ({ path, kind, text: Buffer.from(content).toString() }));
  const keys = new Map(restoredKeys);
  for (const { path, text } of texts) if (PRIVATE_KEY.test(text)) keys.set(path, hash('sha256', text));
  for (const { path, text } of texts.filter(({ kind }) => kind === 'link')) {
    const digest = keys.get(posix.resolve(path, '..', text));
    if (digest !== undefined) keys.set(path, digest);
  }
  const secrets = Object.entries(opened.values.secrets).map(([name, { value, found_in }]): [string, Examined] => {
    if (REFERENCE.test(value)) return [name, { is_reference: true }];
    // Naming every file that merely contains the value would give away a password that is a common word.
    const assigns = (line: string): boolean => line.split(posix.basename(name))[1]?.includes(value) === true;
    const candidates = found_in.startsWith('/') ? [] : texts.filter(({ text }) => text.includes(value));
    const file = candidates.find(({ text }) => text.split('\n').some(assigns));
    return [name, { ...identify(value), where: file?.path ?? found_in }];
  });
  return {
    secrets: new Map(secrets),
    keyFiles: identifyAll(keys),
    accounts: identifyAll(await findPasswords(snapshot, opened)),
    ofRun: identifyAll(ofRun),
  };
}

async function findPasswords(snapshot: Snapshot, opened: OpenedSnapshot): Promise<Map<string, string>> {
  const configured = findLogins(snapshot.workloads, opened);
  const passwords = new Map<string, string>();
  for (const server of snapshot.database_servers) {
    const { logins } = engineOfServer(server).server;
    for (const [account, stored] of Object.entries(opened.values.database_accounts[server.id]?.hashes ?? {}))
      for (const { user, password } of configured.filter((login) => login.user === logins?.userOf(account)))
        if ((await logins?.fits(stored, user, password)) === true) passwords.set(`${server.id}/${account}`, password);
  }
  return passwords;
}
