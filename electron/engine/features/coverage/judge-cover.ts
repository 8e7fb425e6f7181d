/** Determines which backup covers each item. A similar name alone is never a match. No side effects. */
import { resolve } from 'node:path';
import { CoverKind, Loss, type Coverage, type CoverFile, type CoverItem } from '../../../contract/cover.ts';
import { capitalize } from '../../../contract/wording.ts';
import { bySnapshot } from './by-snapshot.ts';
import type { CoverEvidence } from './collect-evidence.ts';
import { isWithin, type Inventory, type ListedAsset } from '../../snapshots/inventory/inventory.ts';
import { describeBackup, type KnownBackup } from './known-backups.ts';
import { judgeLoss } from './judge-loss.ts';
import { matchFiles } from './match-files.ts';
import { isAuxiliary } from '../../databases/registry.ts';
import { familyOf, fullImageName } from '../../snapshots/inventory/recognise.ts';
import { withoutWrapping } from '../../backups/names/extensions.ts';
import { rotationOf } from '../../backups/names/rotation.ts';

type CoverVerdict = Pick<CoverItem, 'state' | 'reason'>;

const covered = (reason: string): CoverVerdict => ({ state: 'covered', reason: capitalize(reason) });
const unproven = (reason: string): CoverVerdict => ({ state: 'unproven', reason: capitalize(reason) });
const declared = (what: string): CoverVerdict => ({ state: 'declared', reason: `Declared as covered by ${what}.` });

/** Matches only `date` output, so `shop-*.sql` does not match `shop-staging-20260101.sql`. */
const DATE = String.raw`(?:[\d_:.+TZh-]|(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)[a-z]*)+`;

export function judgeCover(inventory: Inventory, evidence: CoverEvidence, said: CoverFile): Coverage {
  const assets = [...inventory.assets.values()];
  const judge = (asset: ListedAsset): CoverVerdict => {
    const inBackup = byContent(asset, inventory, evidence) ?? byJobs(asset, inventory, evidence);
    const found = best(
      [inBackup, bySnapshot(asset, inventory.snapshots, evidence.checks)].filter((one) => one !== null),
    );
    if (found?.state === 'covered') return found;
    const statement =
      said[asset.id] ??
      Object.entries(said).find(([pattern]) => matches(asset.id, pattern, '.*'))?.[1] ??
      inventory.statements[asset.id];
    if (statement !== undefined) return byStatement(asset, statement, inventory, evidence);
    const holder = assets.find(
      ({ id, kind, path }) =>
        id === asset.dataOf ||
        (asset.kind === 'secret' &&
          (kind === 'file' || kind === 'env-file') &&
          path !== undefined &&
          path === asset.path),
    );
    if (holder !== undefined)
      return {
        state: judge(holder).state,
        reason: asset.dataOf === undefined ? `Defined in ${holder.id}.` : `Contains the data files of ${holder.id}.`,
      };
    return found ?? { state: 'missing', reason: [asset.hint, suggestBackup(asset, evidence)].join(' ').trim() };
  };
  const items = assets
    .map((asset) => ({
      id: asset.id,
      kind: asset.kind,
      loss: judgeLoss(asset, assets),
      used_by: asset.usedBy,
      ...judge(asset),
    }))
    .sort(
      (a, b) =>
        Loss.options.indexOf(a.loss) - Loss.options.indexOf(b.loss) ||
        CoverKind.options.indexOf(a.kind) - CoverKind.options.indexOf(b.kind),
    );
  const unused = Object.keys(said).filter((pattern) => !assets.some(({ id }) => matches(id, pattern, '.*')));
  return {
    ok: inventory.unread.size === 0 && items.every(({ state }) => state !== 'missing' && state !== 'unproven'),
    items,
    unread: [...inventory.unread],
    notes: [
      ...new Set([
        ...inventory.notes,
        ...evidence.backups.flatMap(({ name, fault }) => (fault === null ? [] : `Backup ${name} ${fault}.`)),
      ]),
      ...unused.map((pattern) => `The cover file entry ${pattern} does not match any item id.`),
    ],
  };
}

function matches(text: string, pattern: string, wildcard: string): boolean {
  const pieces = pattern.split(/\*+/u).map((piece) => piece.replace(/[\\^$.+?()[\]{}|]/gu, String.raw`\$&`));
  return new RegExp(`^${pieces.join(wildcard)}$`, 'u').test(text);
}

function byContent(
  { kind, name, path, veleroMember }: ListedAsset,
  inventory: Inventory,
  { images, listings, local }: CoverEvidence,
): CoverVerdict | null {
  if (kind === 'image') {
    const [, pinned] = name.split('@sha256:');
    // An OCI layout may record only a tag such as "latest", which does not identify an image.
    const image = images.find(({ tags, digest }) =>
      pinned === undefined
        ? tags.some((tag) => tag.includes(':') && fullImageName(tag) === fullImageName(name))
        : digest?.replace('sha256:', '') === pinned,
    );
    return image === undefined ? null : covered(`${image.holder} contains this image.`);
  }
  const verdicts = listings.flatMap(({ holder, members, madeMs }) => {
    if (veleroMember !== undefined && members.has(veleroMember)) return covered(`${holder} contains this object.`);
    const match =
      path === undefined ? null : matchFiles(members, madeMs, inventory.pathOnServer(path), local.get(path) ?? null);
    return match === null ? [] : (match.isWhole ? covered : unproven)(`${holder} ${match.words}.`);
  });
  return best(verdicts);
}

function best(verdicts: readonly CoverVerdict[]): CoverVerdict | null {
  return verdicts.find(({ state }) => state === 'covered') ?? verdicts[0] ?? null;
}

/** A dump does not record its source server, so match it through the job that wrote it. */
function byJobs(asset: ListedAsset, inventory: Inventory, { backups, listings }: CoverEvidence): CoverVerdict | null {
  const verdicts = inventory.jobs.flatMap(({ where, source, target }) => {
    if (
      'database' in source
        ? source.database !== asset.id
        : asset.path === undefined || !isWithin(inventory.pathOnServer(asset.path), source.path)
    )
      return [];
    if ('database' in source && source.isPartial) return unproven(`${where} dumps only part of this database.`);
    const [backup] = backups
      .filter(({ path }) => target !== null && [path, withoutWrapping(path)].some((one) => matches(one, target, DATE)))
      .sort((a, b) => Date.parse(b.provenAt) - Date.parse(a.provenAt));
    const job = `${where} backs it up${target === null ? '' : ` to ${target}`}`;
    if (backup === undefined) return unproven(`${job}, but no matching backup has been tested on this laptop.`);
    if (backup.fault !== null) return unproven(`${job}, but that backup ${backup.fault}.`);
    if ('path' in source)
      return unproven(
        `${job}, but ${listings.some(({ path }) => path === backup.path) ? 'it was not found in that backup' : 'the contents of that backup are unknown'}.`,
      );
    return familyOf(backup.engine) === asset.database?.family
      ? covered(`${where} dumps it to ${describeBackup(backup)}, which was restored.`)
      : unproven(`${job}, but no database was restored from that backup.`);
  });
  return best(verdicts);
}

function byStatement(
  asset: ListedAsset,
  { backup, check, kit, elsewhere, ignore }: CoverFile[string],
  inventory: Inventory,
  evidence: CoverEvidence,
): CoverVerdict {
  if (ignore !== undefined) return { state: 'ignored', reason: ignore };
  if (elsewhere !== undefined) return declared(`"${elsewhere}", which Blackstart cannot verify`);
  if (kit !== undefined)
    return evidence.kit.some(({ path }) => isWithin(path, kit))
      ? declared(`${kit} in the recovery kit`)
      : unproven(`the recovery kit does not contain ${kit}.`);
  const name = backup ?? check ?? '';
  const named = evidence.backups.filter(
    ({ aliases }) => aliases.includes(name) || aliases.includes(resolve(inventory.base, name)),
  );
  // Of the rotation folders of one job, the latest backup counts.
  const fitting = named
    .filter((one) => canHold(one, asset))
    .toSorted((a, b) => Date.parse(b.madeAt) - Date.parse(a.madeAt) || Number(b.hasFailed) - Number(a.hasFailed));
  const [one] = fitting.length > 0 ? fitting : named;
  if (one === undefined) {
    if (backup !== undefined)
      return unproven(
        `no backup named ${name} has been tested on this laptop. To list tested backups, run: blackstart prove --list`,
      );
    const found = evidence.checks.find((known) => known.aliases.includes(name));
    if (found === undefined) return unproven(`check ${name} not found. Use the format RUNBOOK/CHECK.`);
    return found.isGood
      ? declared(`check ${name}, which passed`)
      : unproven(`check ${name} has not passed, or its result has expired.`);
  }
  if (fitting.some(({ path }) => rotationOf(path) !== rotationOf(one.path)))
    return unproven(
      `the backup name ${name} is ambiguous. Use one of: ${fitting.map(({ proof, path }) => proof?.backup.pattern ?? path).join(', ')}`,
    );
  if (one.fault !== null) return unproven(`backup ${name} ${one.fault}.`);
  if (fitting.length === 0)
    return unproven(
      `backup ${name} (${one.engine}) did not restore ${asset.database === undefined ? 'any files' : 'a database of this type'}.`,
    );
  const listings = evidence.listings.filter(({ path }) => path === one.path);
  const isComparable = listings.length > 0 && (evidence.local.get(asset.path ?? '')?.samples.length ?? 0) > 0;
  if (isComparable)
    return (
      byContent(asset, inventory, { ...evidence, listings }) ??
      unproven(`declared as covered by backup ${name}, but the content was not found in that backup.`)
    );
  return declared(`${describeBackup(one)}, which passed its restore test`);
}

function canHold({ engine }: KnownBackup, { kind, database }: ListedAsset): boolean {
  if (engine === '') return true;
  const family = familyOf(engine);
  // The backup of a store such as Redis is a copy of its files.
  const hasFiles = family === null || isAuxiliary(family);
  if (database === undefined) return hasFiles || kind === 'volume' || family === 'SQLite';
  if (isAuxiliary(database.family)) return hasFiles;
  // Database types that Blackstart cannot restore, such as Elasticsearch, are backed up as files.
  return database.family === '' || family === familyOf(database.family.toLowerCase());
}

function suggestBackup({ id, database }: ListedAsset, { backups }: CoverEvidence): string {
  const names = backups
    .filter(
      ({ engine, fault, proof }) => proof !== undefined && fault === null && familyOf(engine) === database?.family,
    )
    .map(({ name }) => name);
  return names.length === 0
    ? ''
    : `If backup ${[...new Set(names)].join(' or ')} covers this database, add to the cover file: "${id}": { backup: ${names[0] ?? ''} }`;
}
