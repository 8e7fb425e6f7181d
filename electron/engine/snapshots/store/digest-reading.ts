/**
 * Digests the encrypted content of a snapshot, so that a refresh can compare it without the key. The digests and their
 * salt are stored in clear. Each one must be slow, or it would be a cheap filter for guesses at a password.
 */
import { createHash, hash } from 'node:crypto';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { NO_HINT, type SnapshotManifest } from '../../../contract/snapshot.ts';
import { scryptKey } from '../../base/secrets/seal.ts';
import type { ConfigFile, Reading } from './source.ts';
import { isClusterWideFile } from './kubernetes-files.ts';
import { isStartFileOfAccount } from './start-files.ts';

type Digests = Pick<
  SnapshotManifest,
  'files' | 'secrets' | 'commands' | 'database_settings' | 'cluster_wide_digest' | 'private_digest' | 'settings_digest'
>;

/** A value this short may be a password that a person chose. Even a hint would help to guess it. */
export const SHORTEST_HINTED = 20;
/** Each hint takes tens of milliseconds. An edit of another file is still found, but only named if its size changes. */
const MAX_HINTED_FILES = 100;
const DIGEST_COST = { N: 2 ** 14, r: 8, p: 1, maxmem: 64 * 1024 * 1024 };

/** The review before a rebuild must name a change to these, however many other files there are. */
const runsOrRoutes = ({ kind, mode, path }: ConfigFile): boolean =>
  kind === 'file' &&
  ((mode & 0o111) !== 0 ||
    /\/(?:cron[^/]*|sites-\w+|conf\.d|systemd|sudoers\.d|\.?ssh)\/|\.sh$|\/sudoers$/u.test(path));

export const sortedByPath = <T extends { path: string }>(files: readonly T[]): T[] =>
  files.toSorted((a, b) => compareCodeUnits(a.path, b.path));

const sortedEntries = <T>(record: Record<string, T>): [string, T][] =>
  Object.entries(record).toSorted(([a], [b]) => compareCodeUnits(a, b));

function hashOf(values: unknown, files: readonly ConfigFile[]): Buffer {
  const all = createHash('sha256').update(
    JSON.stringify([values, files.map(({ path, content }) => [path, content.length])]),
  );
  for (const { content } of files) all.update(content);
  return all.digest();
}

/** @param latest If nothing has changed since then, its hints are not computed again. */
export async function digestReading(reading: Reading, salt: Buffer, latest: Digests | null): Promise<Digests> {
  const { deployment, values } = reading;
  const files = sortedByPath(reading.files);
  const secrets = sortedEntries(values.secrets);
  const workloads = sortedEntries(values.workloads);
  const slowly = async (fast: Buffer): Promise<string> => (await scryptKey(fast, salt, DIGEST_COST)).toString('hex');
  const ofTls = new Set(deployment.certificates.flatMap(({ path, key_path }) => [path, key_path]));
  // Earlier releases did not read these, so the other digests must not depend on them.
  const wide = new Set(deployment.runtime.kind === 'kubernetes' ? files.filter(isClusterWideFile) : []);
  const wideDigest = wide.size === 0 ? undefined : `sha256:${await slowly(hashOf(null, [...wide]))}`;
  const settings = hashOf(
    [secrets, workloads.map(([name, { command, environment }]) => [name, command, sortedEntries(environment)])],
    files.filter((file) => !ofTls.has(file.path) && !wide.has(file)),
  );
  const everything = hashOf(
    [settings.toString('hex'), sortedEntries(values.database_accounts).map(([id, { sql }]) => [id, sql])],
    files.filter(({ path }) => ofTls.has(path)),
  );
  const privateDigest = `sha256:${await slowly(everything)}`;
  const known = latest?.private_digest === privateDigest && latest.cluster_wide_digest === wideDigest ? latest : null;
  const hintOf = async (value: Uint8Array | string): Promise<string> =>
    value.length < SHORTEST_HINTED ? NO_HINT : (await slowly(hash('sha256', value, 'buffer'))).slice(0, 4);
  const rank = (file: ConfigFile): number => {
    if (ofTls.has(file.path)) return 0;
    if (runsOrRoutes(file)) return 1;
    return isStartFileOfAccount(file.path) ? 2 : file.path.split('/').length;
  };
  const hinted = new Set(
    files
      .filter(({ content }) => content.length >= SHORTEST_HINTED)
      .toSorted((a, b) => rank(a) - rank(b))
      .slice(0, MAX_HINTED_FILES),
  );
  const [ofFiles, ofSecrets, commands, settingsDigest] = await Promise.all([
    Promise.all(
      files.map(async (file, index) => {
        const { content, ...described } = file;
        const hint = known?.files[index]?.hint ?? (hinted.has(file) ? await hintOf(content) : NO_HINT);
        return { ...described, size: content.length, hint };
      }),
    ),
    Promise.all(
      secrets.map(async ([name, { value, found_in }], index) => ({
        name,
        found_in,
        hint: known?.secrets[index]?.hint ?? (await hintOf(value)),
      })),
    ),
    Promise.all(
      workloads.map(async ([workload, { command }], index) => ({
        workload,
        hint: known?.commands[index]?.hint ?? (await hintOf(JSON.stringify(command).padEnd(SHORTEST_HINTED))),
      })),
    ),
    known === null ? slowly(settings).then((hex) => `sha256:${hex}`) : Promise.resolve(known.settings_digest),
  ]);
  const ofServers: Digests['database_settings'] = [];
  for (const [server, { settings: text }] of sortedEntries(values.database_accounts))
    if (text !== undefined) ofServers.push({ server, digest: `sha256:${await slowly(hashOf(text, []))}` });
  return {
    files: ofFiles,
    secrets: ofSecrets,
    commands,
    database_settings: ofServers.length === 0 ? undefined : ofServers,
    ...(wideDigest === undefined ? {} : { cluster_wide_digest: wideDigest }),
    private_digest: privateDigest,
    settings_digest: settingsDigest,
  };
}
