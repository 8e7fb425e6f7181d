/** Tells how old this laptop's kits are. `status` loads this, so it reads no secret and imports no escrow code. */
import { hash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import type { KitChange, KitStatus } from '../../../contract/kit.ts';
import { formatAgo, joinWithAnd } from '../../../contract/wording.ts';
import { activeKitName, kitRoot } from '../../base/files/kit-folder.ts';
import { attempt, parseJson } from '../../base/platform/attempt.ts';
import { CREDENTIAL_CHANGE_FINISHED } from '../../audit-log/credentials/credentials-state.ts';
import { readBlobText } from '../../audit-log/journal/blob-text.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { ownRunbooksIn } from '../../runbooks/format/examples.ts';
import type { LibraryEntry } from '../../runbooks/format/library.ts';
import { awaitsDecryption } from '../../runbooks/kit/encrypted-files.ts';
import { readKitContents } from '../../runbooks/kit/kit-contents.ts';
import {
  hasKitKey,
  isKeyReplaced,
  isOnlyOnLaptop,
  type KitPacked,
  PackedSources,
  readAdoption,
  readLastPacked,
  readVerification,
  type SourceFile,
} from '../../runbooks/kit/kit-events.ts';
import { parseKitHeader } from '../../runbooks/kit/kit-manifest.ts';
import { readKitState } from '../../runbooks/kit/kit-state.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import { snapshotRecipient } from '../../snapshots/store/key.ts';
import { readNewSites } from '../../recovery/incident/new-sites.ts';

interface Folder {
  journal: Pick<JournalReader, 'events' | 'blobs'>;
  dataDir: string;
}

const SHARE_EVENTS = [
  'enrolled',
  'custody',
  'custodian-revoked',
  'custodian-reinstated',
  'lost',
  'retired',
  'copied',
].map((name) => `escrow.${name}`);

export type KitSources = Folder & { library: { list(): LibraryEntry[] } };

export function readKitStatus(folder: KitSources, now: number): KitStatus {
  return { packed: readPackedKit(folder, now), imported: readImportedKit(folder, now) };
}

const describeMissing = (missing: readonly string[]): string =>
  missing.length === 0 ? '' : ` It was packed without ${joinWithAnd(missing)}.`;

export function readImportedKit({ journal, dataDir }: Folder, now: number): KitStatus['imported'] {
  const { inPlace } = readKitState(journal);
  if (inPlace === null) return null;
  const { number, manifest, name } = inPlace;
  const made_at =
    attempt(() => parseKitHeader(readBlobText(journal.blobs, manifest.sha256) ?? ''))?.made_at ?? inPlace.at;
  const contents = activeKitName(dataDir) === name ? readKitContents(kitRoot(dataDir)) : null;
  const adopted = contents && readAdoption(journal, name);
  const is_locked = contents?.recipient != null && !hasKitKey(journal, contents.recipient, snapshotRecipient(dataDir));
  const state =
    contents !== null && adopted === null
      ? ' Its snapshots could not be copied to this laptop. Import it again.'
      : is_locked
        ? ' It must be opened with key shares.'
        : awaitsDecryption(dataDir)
          ? ' Its images and backups are not decrypted yet. Run: blackstart kit open'
          : '';
  const missing = contents?.missing ?? [];
  const damage =
    inPlace.damage && ` It is damaged. ${readBlobText(journal.blobs, inPlace.damage.effects.sha256) ?? ''}`;
  const systems = contents?.systems.map(({ system }) => system) ?? [];
  const changes = listRebuiltSince(journal, systems, made_at);
  const outdated = changes.map(({ text }) => ` It is out of date: ${text}. Pack a new kit.`).join('');
  return {
    number,
    made_at,
    is_locked,
    missing: damage === undefined ? missing : [...missing, 'its corrupt files'],
    opened_by: adopted?.opened_by ?? null,
    systems,
    ...(changes.length === 0 ? {} : { changes }),
    summary: `Imported kit ${number} was made ${formatAgo(made_at, now)}, on ${made_at.slice(0, 10)}.${state}${describeMissing(missing)}${damage ?? ''}${outdated}`,
  };
}

/** A kit that was packed here after the rebuild replaces the imported one. */
function listRebuiltSince(journal: Folder['journal'], systems: readonly string[], madeAt: string): KitChange[] {
  const since = Math.max(Date.parse(madeAt), Date.parse(readLastPacked(journal)?.wall ?? madeAt));
  const rebuilt = readNewSites(journal)
    .filter(({ system, opened_at }) => systems.includes(system) && Date.parse(opened_at) > since)
    .map(({ system }) => system);
  return describe('systems', rebuilt, (names) => `it has the site and secrets of ${names} from before the rebuild`);
}

function readPackedKit(folder: KitSources, now: number): KitStatus['packed'] {
  const last = readLastPacked(folder.journal);
  if (last === null) return null;
  const { number, kept_at, lacks_key_shares, wall: made_at, seq } = last;
  const sources = readPackedSources(folder, last);
  const changes: KitChange[] =
    sources === undefined
      ? [{ kind: 'systems', text: 'the record of its contents is missing' }]
      : [...listSystemChanges(folder, sources), ...listSecretChanges(folder, sources, seq)];
  if (readVerification(folder.journal, last)?.problem != null)
    changes.unshift({ kind: 'drive', text: 'the drive failed its verification' });
  const missing = sources?.missing ?? [];
  const lacks_backups = (sources?.systems ?? [])
    .filter(({ backups }) => backups?.some(({ site, copy }) => site.kind === 'laptop' && copy === null))
    .map(({ system }) => system);
  const exposed =
    lacks_backups.length === 0 ? '' : ` The backups of ${joinWithAnd(lacks_backups)} are only on this laptop.`;
  const is_on_laptop = isOnlyOnLaptop(folder.journal, last);
  const place = is_on_laptop
    ? ' The kit is only on this laptop’s disk. Pack it onto a drive, or copy it to one and verify the copy.'
    : '';
  const state =
    changes.length > 0
      ? `It is out of date: ${changes.map(({ text }) => text).join('; ')}.`
      : lacks_key_shares
        ? 'It cannot be opened without this laptop, because the snapshot key is not on paper.'
        : missing.length > 0
          ? 'It is incomplete.'
          : 'Nothing has changed since.';
  return {
    number,
    made_at,
    folder: last.folder,
    kept_at,
    lacks_key_shares,
    missing,
    lacks_backups,
    is_on_laptop,
    changes,
    summary: `Kit ${number} was packed ${formatAgo(made_at, now)}, on ${made_at.slice(0, 10)}. ${state}${describeMissing(missing)}${exposed}${place}`,
  };
}

export const readPackedSources = ({ journal }: Folder, { sources }: KitPacked): PackedSources | undefined =>
  PackedSources.safeParse(parseJson(readBlobText(journal.blobs, sources.sha256) ?? '')).data;

/**
 * Returns a function that tells whether a kit has a secret, and can be opened without this laptop.
 * @param usableKeys The recovery keys that have enough shares left.
 */
export function readSecretsInKits(
  folder: Folder,
  usableKeys: readonly string[],
): (system: string, secret: string) => boolean {
  const { journal, dataDir } = folder;
  const last = readLastPacked(journal);
  const sources = last && readPackedSources(folder, last);
  const isCurrent =
    last !== null &&
    sources != null &&
    // An earlier release recorded neither the disk nor a verified copy, and what is unknown is not reported as a risk.
    (last.is_on_laptop === null || !isOnlyOnLaptop(journal, last)) &&
    !listSecretChanges(folder, sources, last.seq).some(({ kind }) => kind === 'credentials');
  const packed = isCurrent && usableKeys.includes(last.key ?? '') ? last.secrets : [];
  const opener = readAdoption(journal, activeKitName(dataDir) ?? '')?.opened_by?.key ?? '';
  const imported = usableKeys.includes(opener) ? (readKitContents(kitRoot(dataDir))?.secrets ?? []) : [];
  return (system, secret) => [...packed, ...imported].some((one) => one.system === system && one.name === secret);
}

/** Returns a function that tells whether the kit on a drive has a copy of a backup. */
export function readBackupsInKit(folder: Folder): (system: string, backup: string) => boolean {
  const last = readLastPacked(folder.journal);
  const isOnDrive =
    last !== null && !isOnlyOnLaptop(folder.journal, last) && readVerification(folder.journal, last)?.problem == null;
  const systems = isOnDrive ? (readPackedSources(folder, last)?.systems ?? []) : [];
  return (system, backup) => {
    const backups = systems.find((one) => one.system === system)?.backups ?? [];
    return backups.some((one) => one.backup === backup && one.copy !== null);
  };
}

function describe(kind: KitChange['kind'], names: readonly string[], text: (names: string) => string): KitChange[] {
  return names.length === 0 ? [] : [{ kind, text: text(joinWithAnd([...new Set(names)])) }];
}

function listSystemChanges({ dataDir, library }: KitSources, { systems }: PackedSources): KitChange[] {
  const runbooks = ownRunbooksIn(library.list());
  const catalog = new SnapshotCatalog(dataDir);
  const packed = new Set(systems.flatMap((one) => one.runbooks));
  const present = systems.filter(({ system }) => runbooks.some(({ front }) => front.system === system));
  const namesOf = (some: PackedSources['systems']): string[] => some.map(({ system }) => system);
  const lacking = runbooks.flatMap(({ front: { id, system } }) =>
    packed.has(id) ? [] : namesOf(systems).includes(system) ? id : system,
  );
  const removed = systems.filter((one) => !present.includes(one));
  const edited = present.filter(({ files }) => files.some(hasChanged));
  const refreshed = present.filter(({ system, snapshot }) => (catalog.latestId(system) ?? '') > (snapshot ?? ''));
  const extended = present.filter(({ system }) =>
    runbooks.some(({ front }) => front.system === system && !packed.has(front.id)),
  );
  const about = (
    kind: KitChange['kind'],
    some: PackedSources['systems'],
    text: (names: string) => string,
    names = namesOf(some),
  ): KitChange[] => describe(kind, names, text).map((change) => ({ ...change, systems: namesOf(some) }));
  return [
    ...about('systems', extended, (names) => `it lacks ${names}`, lacking),
    ...about('systems', removed, (names) => `it still has ${names}`),
    ...about('systems', edited, (names) => `the files of ${names} changed`),
    ...about('snapshots', refreshed, (names) => `it lacks the latest snapshot of ${names}`),
  ];
}

/** The kit is usually in the safe, so only its record shows that its sheets may lead to an old password. */
export function findOutdatedSecrets(folder: Folder): { key: string; text: string }[] {
  const last = readLastPacked(folder.journal);
  const sources = last && readPackedSources(folder, last);
  if (last?.key == null || sources == null) return [];
  const { key, number, seq } = last;
  return listSecretChanges(folder, sources, seq)
    .filter(({ kind }) => kind === 'credentials')
    .map(({ text }) => ({
      key,
      text: `Recovery kit ${number} may no longer open the backups: ${text}. Pack it again.`,
    }));
}

function hasChanged({ path, modified, sha256 }: SourceFile): boolean {
  if (Math.floor(attempt(() => statSync(path).mtimeMs) ?? 0) === modified) return false;
  return sha256 === null || attempt(() => hash('sha256', readFileSync(path))) !== sha256;
}

function listSecretChanges({ journal }: Folder, sources: PackedSources, after: number): KitChange[] {
  const stored = [...journal.events({ after, types: [CREDENTIAL_CHANGE_FINISHED] })].flatMap(({ data }) =>
    sources.credentials.filter((name) => name === data['name'] && data['outcome'] === 'done'),
  );
  const files = sources.secret_files.filter(hasChanged).map(({ path }) => path);
  const shares = [...journal.events({ after, types: SHARE_EVENTS })];
  const text = isKeyReplaced(journal, after)
    ? 'its key was rotated, so only the old sheets open it'
    : 'key shares or custodians changed';
  return [
    ...describe('credentials', [...stored, ...files], (names) => `${names} changed`),
    ...(shares.length === 0 ? [] : [{ kind: 'key-shares', text } as const]),
  ];
}
