/** Turns what a scan has found into rows, and recognises those that are systems already. */
import { isIP } from 'node:net';
import { EngineError, nullIfRefused } from '../../../contract/errors.ts';
import { type SnapshotSettings, sourceKindOf } from '../../../contract/system.ts';
import { systemName } from '../../../contract/wording.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { listOwnSystemFiles, type OwnSystemFile } from '../../data-folder/open/own-system-files.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';
import { hostOfSite, siteOf, siteOfSystem } from '../../runbooks/system-file/site-of.ts';
import { isSameHost } from '../../snapshots/links/provides.ts';
import type { Candidate } from '../../snapshots/sources/candidate.ts';
import type { Reading } from '../../snapshots/store/source.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import { itemsOf, listItemsOf, listSystemsOn } from '../servers/refresh-inventory.ts';
import { systemIdOf } from '../system-plan/own-systems.ts';
import { findExisting, type FoundSystems, placeAddedSystem, type ScanSubject } from './scan-production.ts';
import type { SystemAddition } from './system-addition.ts';

export interface Row {
  id: string;
  subject: ScanSubject;
  /** Missing for an existing system, and for several candidates that were selected as one. */
  candidate?: Candidate | undefined;
  /** Set if it is a system already, with the items that it accounts for. */
  added?: { file: OwnSystemFile; items: string[] };
  isSelected: boolean;
  reading?: Reading;
  /** It outlives the selection, so that selecting the row again needs no new reading. */
  addition?: SystemAddition;
  /** What reading it has thrown. */
  failure?: unknown;
}

export type SelectedRow = Row & { addition: SystemAddition; reading: Reading };

/** Leaves room for a suffix in a system's id. */
const MAX_STEM = 18;
const MAX_SUFFIX = 12;
const MAX_NUMBER = 99;

export const isSelected = (row: Row): row is SelectedRow =>
  row.isSelected && row.addition !== undefined && row.reading !== undefined;

export const nameOfRow = ({ addition, subject }: Row): string => addition?.settings.name ?? subject.name;

export const siteOfSubject = ({ source, existing }: ScanSubject): string | null =>
  existing?.definition.snapshot === undefined
    ? siteOf({ ...source.definition, snapshot: source.settings })
    : siteOfSystem(existing.runbooks);

export function listItemsOfRow({ added, subject, reading, candidate }: Row): string[] {
  return (
    added?.items ?? [...itemsOf(subject.source.settings, reading?.deployment ?? null), ...(candidate?.items ?? [])]
  );
}

/** True if only a reading tells which items the row has, as for the host's jobs. */
export const mustBeRead = ({ subject }: Row): boolean => itemsOf(subject.source.settings, null).length === 0;

export const isServerRow = ({ subject }: Row): boolean => modelOf(subject.source.settings).isWholeServer === true;

const isPartOfServer = (settings: SnapshotSettings): boolean => 'systemd' in settings || 'jobs' in settings;

/** Returns the existing systems that a server system would have a second time. */
export const listSuperseded = (rows: readonly Row[]): Row[] =>
  rows.filter(({ added, subject }) => added !== undefined && isPartOfServer(subject.source.settings));

/** True for a database server or a proxy that an application's system includes. */
export function isPartOfOthers(row: Row, rows: readonly Row[]): boolean {
  const owners = rows.filter((other) => other !== row && (other.isSelected || other.added !== undefined));
  const owned = new Set(owners.flatMap(listItemsOfRow));
  const items = listItemsOfRow(row);
  return items.length > 0 && items.every((id) => owned.has(id));
}

function idOf(settings: SnapshotSettings): string {
  const engine = 'engine' in settings && settings.engine === 'podman' ? ['podman'] : [];
  return [sourceKindOf(settings), ...engine, modelOf(settings).nameOf(settings)].join(':');
}

/** Another server may have a system of the same name. One that only has this server's data so far is upgraded. */
function withFreeName(folder: DataFolder, subject: ScanSubject, taken: Set<string>): ScanSubject {
  const site = siteOfSubject(subject);
  const host = hostOfSite(site ?? '').replace(/^\w+:\/\/|[[\]]/gu, '');
  const wanted = systemIdOf(/^[a-z]/iu.test(subject.name) ? subject.name : `app ${subject.name}`);
  const labels = isIP(host) === 0 ? host.split('.', 1) : [];
  const numbers = Array.from({ length: MAX_NUMBER }, (_, index) => String(index + 2));
  const others = [...labels, ...numbers].map((end) =>
    systemIdOf(`${wanted.slice(0, MAX_STEM)} ${end.slice(0, MAX_SUFFIX)}`),
  );
  for (const system of [wanted, ...others].filter((name) => !taken.has(name))) {
    const existing = nullIfRefused(() => findExisting(folder, system));
    const isOther =
      existing?.definition.snapshot !== undefined || (existing && siteOfSystem(existing.runbooks) !== site);
    if (isOther || nullIfRefused(() => placeAddedSystem(folder, system, subject.into, existing)) === null) continue;
    taken.add(system);
    return { ...subject, name: systemName(system), existing };
  }
  return subject;
}

/** Systems are grouped by the address of their server, so a second address would add all of them again. */
function refuseSecondAddress(folder: DataFolder, { server }: FoundSystems): void {
  for (const { definition, runbooks } of listOwnSystemFiles(folder.library)) {
    const host = new SnapshotCatalog(folder.dataDir).latest(definition.system)?.host ?? null;
    const site = siteOfSystem(runbooks);
    // After a recovery, the latest snapshot may still be of the server that the system has left.
    const isStillThere = site !== null && host?.address.endsWith(hostOfSite(site)) === true;
    if (isStillThere && host.name === server?.name && isSameHost(host, server))
      throw new EngineError('refused', `This server was added before, under the address ${site}.`, {
        hint: 'Scan it under that address, so that its systems are not added twice.',
      });
  }
}

/** The row that the request selects comes first. No row is selected yet. */
export function createRows(folder: DataFolder, found: FoundSystems): Row[] {
  const { selected, candidates } = found;
  const rows = new Map<string, Row>();
  const taken = new Set<string>();
  if (selected !== null) {
    const id = idOf(selected.source.settings);
    const candidate = candidates.find(({ settings }) => idOf(settings) === id);
    rows.set(id, { id, subject: selected, candidate, isSelected: false });
    taken.add(systemIdOf(selected.name));
  }
  const [first] = candidates;
  if (first === undefined) return [...rows.values()];
  const existing = listSystemsOn(folder, siteOfSubject(first.subject) ?? '');
  if (selected === null && existing.length === 0) refuseSecondAddress(folder, found);
  for (const file of existing) {
    const { system, title = systemName(system), snapshot: settings } = file.definition;
    if (settings === undefined || rows.has(idOf(settings))) continue;
    const id = idOf(settings);
    const subject = { ...first.subject, name: title, existing: file, source: { ...first.subject.source, settings } };
    rows.set(id, { id, subject, added: { file, items: listItemsOf(folder, file) }, isSelected: false });
  }
  const hasServer = candidates.some(({ kind }) => kind === 'server') || [...rows.values()].some(isServerRow);
  const proposed = candidates.filter(({ settings }) => !hasServer || !isPartOfServer(settings));
  for (const { subject, ...candidate } of proposed) {
    const id = idOf(candidate.settings);
    if (!rows.has(id))
      rows.set(id, { id, subject: withFreeName(folder, subject, taken), candidate, isSelected: false });
  }
  return [...rows.values()];
}
