/** Packs and signs a recovery kit. The folder has no manifest while it is incomplete. */
import { KIT_STAGES } from '../../../contract/kit.ts';
import { existsSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { ShareScheme } from '../../../contract/recovery-keys.ts';
import type { KitGap, KitImportProgress, PackedKit } from '../../../contract/kit.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { iso } from '../../../contract/wording.ts';
import { createFolderDurably, toDiskError } from '../../base/files/durable-file.ts';
import { isOnLaptop } from '../../base/files/mount-table.ts';
import { pathBelow } from '../../base/platform/paths.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { formatCommitmentsFile } from '../../keys/register/commitments-file.ts';
import { formatRegisterCopy } from '../../keys/register/copy-register.ts';
import { currentGeneration, currentVersion } from '../../keys/register/register-state.ts';
import { withToolbox } from '../../checks/readiness/readiness.ts';
import { createProgressReporter } from '../../runbooks/kit/import-kit.ts';
import type { KitContents } from '../../runbooks/kit/kit-contents.ts';
import {
  highestKitNumber,
  KIT_PACKED,
  KIT_PACKING,
  type KitPacked,
  type PackedSources,
  readPackDefaults,
} from '../../runbooks/kit/kit-events.ts';
import { listKitPaths } from '../../runbooks/kit/kit-files.ts';
import { KIT_PATHS, publicHashesPath } from '../../runbooks/kit/kit-layout.ts';
import { summariseKit } from '../../runbooks/kit/kit-manifest.ts';
import { nextKitNumber } from '../../runbooks/kit/kits.ts';
import { signKit } from '../../runbooks/kit/sign-kit.ts';
import { idsOf } from '../../runbooks/own-runbooks/survey.ts';
import { collectSeen } from '../../rds/records.ts';
import { SnapshotStore } from '../../snapshots/store/store.ts';
import { systemSteps } from '../recovery-script/system-steps.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { findWindowContext } from '../../data-folder/installation/find-window.ts';
import { packPeople, packProgram, requirePackableProgram } from '../../data-folder/installation/pack-program.ts';
import { packStockTools } from '../../data-folder/installation/stock-tools.ts';
import { readCurrentSystems } from '../recovery-plan/current-systems.ts';
import { BackupCopies } from './backups/backup-copies.ts';
import {
  type BackupChoice,
  describeBackups,
  type KitBackups,
  listUncopied,
  selectBackups,
} from './backups/select-backups.ts';
import { collectTimings } from './pack-timings.ts';
import { CollectedSecrets, collectSecrets, isOutsideKit } from './collect-secrets.ts';
import { requireDecryptedKit } from './decrypt-kit.ts';
import { findKitKey } from './find-kit-key.ts';
import { KitDraft } from './kit-draft.ts';
import { addReadme } from './kit-readme.ts';
import { listRunbookGaps, listServerGaps } from './list-kit-gaps.ts';
import {
  addRunbookData,
  listSignedFiles,
  listSourceFiles,
  toSourceFile,
  withoutSecretFiles,
  writeRunbooks,
} from './pack-runbooks.ts';
import { addSnapshots } from './pack-snapshots.ts';
import { requireReplaceable, requireUnlockedStore } from './protect-kit.ts';
import { describeJumpHosts } from '../../backups/sources/store-jump-hosts.ts';
import { collectRoutes } from './repository-access.ts';
import { sealSecrets } from './seal-secrets.ts';
import { type RunbookGroup, selectRunbooks } from './select-runbooks.ts';
import { signRecoveryPlan } from '../recovery-plan/build-plan.ts';
import { locatePackedBackups } from '../test-and-restore/locate-backups.ts';
import { formatBackupList } from '../recovery-script/script/site-scripts.ts';
import { addScripts } from './pack-scripts.ts';
import { listReplacements } from '../../../contract/recovery-map.ts';
import { readDataFolder } from '../../data-folder/open/read-data-folder.ts';
import { loadHome } from '../status/collect-home.ts';
import { lockedStoreError } from '../../audit-log/credentials/locked-store.ts';

export interface PackRequest {
  to: string;
  by: string;
  withProgram: boolean;
  /** Where the drive is kept, for the recovery plan. Defaults to the last answer. An empty text clears it. */
  keptAt?: string | undefined;
  /** Changes the systems whose latest backups go on the drive. */
  withBackups?: BackupChoice | undefined;
  signal: AbortSignal;
  onProgress?: ((progress: KitImportProgress) => void) | undefined;
}

/** What the kit will carry. Nothing has been written yet. */
interface Gathered extends Pick<PackedKit, 'runbooks' | 'has_images' | 'gaps'> {
  systems: Omit<PackedKit['systems'][number], 'backups'>[];
  backups: KitBackups;
  groups: RunbookGroup[];
  contents: Omit<KitContents, 'files' | 'backups'>;
  sources: Omit<PackedSources, 'gaps'>;
  programs: string[];
  replacements: string[];
}

/**
 * What cannot be included is listed in `gaps`, and does not stop the packing.
 * @throws EngineError `usage` or `waiting` before the folder is changed, `refused`, `disk`, or `bad` if it was cancelled
 */
export async function packKit(folder: DataFolder, request: PackRequest): Promise<PackedKit> {
  const kit = resolve(request.to);
  const keptAt = request.keptAt === undefined ? readPackDefaults(folder.journal).keptAt : request.keptAt.trim() || null;
  validate(folder, kit, request, keptAt);
  const secrets = new CollectedSecrets();
  try {
    createFolderDurably(kit);
    listKitPaths(kit); // Refuses links, through which the kit would be written elsewhere.
    const draft = new KitDraft(kit);
    const gathered = await gather(folder, draft, secrets, { ...request, to: kit });
    const packed = await writeKit(folder, { ...request, to: kit }, { draft, gathered, keptAt });
    locatePackedBackups(folder, kit);
    return packed;
  } catch (thrown) {
    if (request.signal.aborted)
      throw new EngineError('bad', 'Packing was cancelled.', { hint: 'Pack the kit again before you rely on it.' });
    throw toDiskError(thrown, `writing ${kit}`);
  } finally {
    secrets.wipe();
  }
}

function validate({ dataDir, options }: DataFolder, kit: string, request: PackRequest, keptAt: string | null): void {
  if (request.withProgram) requirePackableProgram(findWindowContext(options.env));
  if (keptAt !== null && !/^\P{C}{1,200}$/u.test(keptAt))
    throw new EngineError('usage', 'The location of the kit is too long, or contains non-printable characters.', {
      hint: 'Use a single line of at most 200 characters.',
    });
  if (kit === dataDir || pathBelow(dataDir, kit) !== null || pathBelow(kit, dataDir) !== null)
    throw new EngineError('refused', `${kit} overlaps with the data folder.`, {
      hint: 'Specify a separate folder, such as one on a USB drive.',
    });
}

async function gather(
  folder: DataFolder,
  draft: KitDraft,
  secrets: CollectedSecrets,
  { to: kit, by, signal, withBackups, onProgress }: PackRequest,
): Promise<Gathered> {
  const { dataDir, journal } = folder;
  await requireDecryptedKit(folder);
  const selected = selectRunbooks(folder);
  const current = readCurrentSystems(folder, folder.options.clock.now());
  requireReplaceable(
    folder,
    kit,
    current.runbooks.map(({ front }) => front.system),
  );
  await collectSecrets(folder, selected.groups, secrets);
  const routes = await collectRoutes(folder, secrets);
  const screened = selected.groups.map((group) => withoutSecretFiles(group, secrets));
  const accepted = screened.filter(({ refusal }) => refusal === null);
  const refused = screened.flatMap(({ group, refusal }) =>
    refusal === null ? [] : { from: group.from, why: refusal },
  );
  const groups = accepted.map(({ group }) => group);
  addRunbookData(draft, groups);
  const entries = groups.flatMap((group) => group.entries);
  const runbooks = entries.map(({ runbook }) => runbook);
  const bySystem = [...Map.groupBy(runbooks, ({ front }) => front.system)];
  const steps = new Map(
    bySystem.map(([system, own]) => [
      system,
      systemSteps({ dataDir, journal, suspicions: folder.suspicions().get(system) }, own),
    ]),
  );
  const wanted = bySystem.map(([system, own]) => ({ system, needsSnapshot: own.some(hasSnapshots) }));
  const { snapshots, ...ofSnapshots } = await addSnapshots(draft, new SnapshotStore(dataDir), wanted, signal);
  const leftOut = [...selected.leftOut, ...refused];
  const backups = selectBackups(folder, { runbooks, isComplete: leftOut.length === 0 }, kit, withBackups);
  const hasBackups = backups.wanted.length > 0;
  const sealed = await sealSecrets(folder, draft, { by, hasBackups, plaintexts: secrets.plaintexts, snapshots, steps });
  const credentials = [...secrets.credentials];
  await requireUnlockedStore(folder, kit, { paths: draft.paths, hasSnapshots: snapshots.length > 0, credentials });
  const { recipient, identity } = sealed;
  if (recipient === null) refuseLossOfData(kit, groups);
  const copies = new BackupCopies(folder, { kit, identity, signal });
  await copies.plan(backups.wanted, announceTo(onProgress));
  const opener = recipient === null ? { key: null, gaps: [] } : await findKitKey(folder.escrow.host, identity);
  if (secrets.knownHosts.size > 0) draft.written.set(KIT_PATHS.knownHosts, `${[...secrets.knownHosts].join('\n')}\n`);
  const carried =
    recipient === null ? { secrets: [], storage: [] } : { secrets: secrets.secrets, storage: secrets.storage };
  const systems = bySystem.map(([system]) => ({
    system,
    runbooks: entries.filter(({ runbook }) => runbook.front.system === system).flatMap(idsOf),
  }));
  const outside = entries.flatMap(({ runbook, backups: named }) =>
    named.filter(isOutsideKit).map(({ at }) => ({ runbook: runbook.front.id, at })),
  );
  const snapshotsOf = (system: string) => snapshots.filter((one) => one.system === system);
  const gaps = [
    ...listRunbookGaps({ leftOut, unsigned: selected.unsigned }),
    ...[...accepted, secrets, ofSnapshots, sealed, opener].flatMap((part) => part.gaps),
  ];
  const missing = [...new Set(gaps.flatMap((gap) => gap.missing ?? []))];
  const scripts = addScripts(folder, draft, { runbooks, steps, key: opener.key });
  const reader = readDataFolder(folder.options);
  const { systems: rows, mapWith } = await loadHome(reader, folder.options.clock.now()).finally(() => reader.close());
  const timings = collectTimings(folder, rows);
  return {
    replacements: listReplacements(mapWith(undefined).items, [...steps.keys()]),
    groups,
    backups: { ...backups, copies },
    contents: {
      format: 1,
      recipient,
      opened_by: opener.key,
      systems,
      scripts,
      timings,
      rds: collectSeen(dataDir, runbooks),
      missing,
      ...carried,
      ...routes,
    },
    sources: {
      systems: systems.map((one) => ({
        ...one,
        snapshot: snapshotsOf(one.system).at(-1)?.id ?? null,
        files: listSourceFiles(groups, one.system),
        steps: current.digestSteps(one.system),
        backups: null,
      })),
      secret_files: [...secrets.sourceFiles].map((path) => toSourceFile(path, null)),
      credentials,
      missing,
    },
    programs: [...steps.values()].flatMap(({ programs }) => programs),
    runbooks: { packed: runbooks.map(({ front }) => front.id), left_out: leftOut, outside },
    systems: systems.map(({ system }) => ({
      system,
      snapshots: snapshotsOf(system).length,
      secrets: new Set(
        [...carried.secrets, ...carried.storage].flatMap((one) => (one.system === system ? one.file : [])),
      ).size,
      snapshot_secrets: snapshotsOf(system).at(-1)?.secrets.length ?? 0,
    })),
    has_images: snapshots.some(({ stored_images }) => stored_images.length > 0),
    gaps,
  };
}

/** Without a key, the backups next to the runbooks cannot be packed. An earlier release has copied them in clear. */
function refuseLossOfData(kit: string, groups: readonly RunbookGroup[]): void {
  const hasData = groups.some((group) => listSignedFiles(group).length < group.survey.files.length);
  if (hasData && existsSync(join(kit, KIT_PATHS.addedRunbooks)))
    throw lockedStoreError('The snapshot key could not be created, so the kit would lose its backups.');
}

const announceTo =
  (onProgress: PackRequest['onProgress']) =>
  (doing: string): void =>
    onProgress?.({ doing, done: 0, total: 0, eta_s: null });

const hasSnapshots = ({ system }: Runbook): boolean => system?.definition.snapshot !== undefined;

async function writeKit(
  folder: DataFolder,
  { to: kit, by, withProgram, signal, onProgress }: PackRequest,
  { draft, gathered, keptAt }: { draft: KitDraft; gathered: Gathered; keptAt: string | null },
): Promise<PackedKit> {
  const { journal, dataDir, options } = folder;
  const { clock, env } = options;
  const { groups, contents, sources, programs, backups, replacements, ...result } = gathered;
  const { copies } = backups;
  const number = Math.max(nextKitNumber(journal, kit), highestKitNumber(journal, 'kit.signed') + 1);
  const canSign = journal.device.locked === null;
  addRegister(folder, draft, canSign);
  const lacksKeyShares = contents.recipient !== null && contents.opened_by === null;
  const carried = {
    key: contents.opened_by?.key ?? null,
    scripts: contents.scripts,
    secrets: contents.secrets.map(({ system, name, file }) => ({ system, name, file })),
  };
  const described = {
    number,
    signed_at: iso(clock.now()),
    place: keptAt,
    ...carried,
    lacksKeyShares,
    missing: contents.missing,
    changes: [],
  };
  const addDescriptions = async (): Promise<void> => {
    const copied = { backups: copies.entries };
    if (canSign)
      draft.written.set(KIT_PATHS.plan, (await signRecoveryPlan(folder, { kit: { ...described, ...copied } })).html);
    if (contents.scripts.length > 0) draft.written.set(KIT_PATHS.backupList, formatBackupList(copies.entries));
    const jumpHosts = describeJumpHosts(folder.dataDir);
    addReadme(draft, {
      ...contents,
      ...copied,
      kit,
      withProgram,
      replacements,
      jumpHosts,
      packedAt: described.signed_at,
    });
    draft.written.set(
      KIT_PATHS.contents,
      `${JSON.stringify({ ...contents, ...copied, files: draft.paths }, null, 1)}\n`,
    );
  };
  await addDescriptions();
  const runbookBytes = groups.flatMap(listSignedFiles).reduce((sum, { size }) => sum + size, 0);
  draft.requireRoom(runbookBytes + copies.room, withProgram);

  const started = { folder: kit, number, by, with_backups: backups.systems };
  journal.append({ type: KIT_PACKING, run: null, actor: 'engine', data: started });
  draft.begin();
  const announce = announceTo(onProgress);
  const copied_bytes = await draft.write({ clock, signal, onProgress });
  const expectedGaps = copies.gaps.length;
  await copies.write(createProgressReporter(clock, copies, onProgress, 'backups'));
  if (copies.gaps.length > expectedGaps) {
    await addDescriptions();
    await draft.write({ clock, signal, onProgress });
  }
  await writeRunbooks(kit, groups);
  const people = packPeople(kit, journal);
  announce(KIT_STAGES.programs);
  const toolSource = { env: withToolbox(toolEnvironment(env, []), dataDir), dataDir, signal };
  const tools = await packStockTools(kit, programs, toolSource);
  const program = withProgram ? await packProgram(kit, findWindowContext(env), toolSource) : null;
  signal.throwIfAborted();
  draft.finish();

  const files = listKitPaths(kit).map((path) => ({ size: statSync(join(kit, path)).size }));
  const onBytes = createProgressReporter(clock, { files }, onProgress, 'sign');
  const signed = canSign
    ? await signKit(kit, { signer: journal.deviceSigner(), number, now: clock.now(), signal, onBytes })
    : null;
  const found = [
    ...listUncopied(backups, kit),
    ...result.gaps,
    ...tools.left_out.map(toToolGap),
    ...listServerGaps(dataDir, kit),
  ];
  const gaps = [...new Map(found.map((gap) => [gap.text, gap])).values()];
  const withBackups = <T extends { system: string }>(one: T) => ({
    ...one,
    backups: describeBackups(backups, one.system, found),
  });
  const recorded: PackedSources = { ...sources, gaps, systems: sources.systems.map(withBackups) };
  const packed: KitPacked = {
    folder: kit,
    number,
    root: signed?.root ?? null,
    kept_at: keptAt,
    lacks_key_shares: lacksKeyShares,
    is_on_laptop: isOnLaptop(kit),
    ...carried,
    backups: copies.entries,
    sources: { ...journal.blobs.put(Buffer.from(JSON.stringify(recorded))) },
  };
  journal.appendAll([
    { type: KIT_PACKED, run: null, actor: 'engine', data: packed },
    ...(signed === null
      ? []
      : [{ type: 'kit.signed', run: null, actor: 'engine', data: { folder: kit, number } } as const]),
  ]);
  return {
    ...result,
    program,
    people,
    copied_bytes,
    kit: signed && summariseKit(signed),
    signer: journal.device.vkey,
    opened_by: contents.opened_by,
    kept_at: keptAt,
    systems: result.systems.map(withBackups),
    gaps,
  };
}

function toToolGap({ program, why }: { program: string; why: string }): KitGap {
  const text = `The program ${program} is not in the kit. ${why}`;
  return { kind: 'tool', system: null, text, command: null };
}

export function addRegister(
  { journal, dataDir, escrow, options }: DataFolder,
  draft: KitDraft,
  canSign: boolean,
): void {
  draft.written.set(
    KIT_PATHS.register,
    formatRegisterCopy(journal, ({ samples }) => samples === null || pathBelow(dataDir, samples) === null),
  );
  for (const key of escrow.host.registerState().keys.values()) {
    const version = currentVersion(key);
    if (!ShareScheme.safeParse(currentGeneration(version).enrolled.scheme).success) continue;
    const text = formatCommitmentsFile(key, version, options.clock.now());
    draft.written.set(publicHashesPath(key.key), canSign ? journal.sign(text) : text);
  }
}
