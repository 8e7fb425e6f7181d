/** Packs and signs a recovery kit. An earlier kit in the folder stays valid until the new one is complete. */
import { existsSync } from 'node:fs';
import { isAbsolute, join, resolve } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { KIT_STAGES, type KitGap, type PackedKit } from '../../../contract/kit.ts';
import { sum } from '../../../contract/sum.ts';
import { iso } from '../../../contract/wording.ts';
import { describeJumpHosts } from '../../backups/sources/store-jump-hosts.ts';
import { createFolderDurably, toDiskError } from '../../base/files/durable-file.ts';
import { namesInFolder } from '../../base/files/file-access.ts';
import { isOnLaptop } from '../../base/files/mount-table.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { pathBelow } from '../../base/platform/paths.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { withToolbox } from '../../checks/readiness/readiness.ts';
import { INSTALL_SCRIPT } from '../../data-folder/installation/first-install.ts';
import { packPeople, packProgram, requirePackableProgram } from '../../data-folder/installation/pack-program.ts';
import { packStockTools } from '../../data-folder/installation/stock-tools.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { MANIFEST_FILE } from '../../runbooks/format/manifest.ts';
import { createProgressReporter } from '../../runbooks/kit/import-kit.ts';
import {
  highestKitNumber,
  KIT_PACKED,
  KIT_PACKING,
  type KitPacked,
  type PackedSources,
  readPackDefaults,
} from '../../runbooks/kit/kit-events.ts';
import { KIT_PATHS, plainDataPath } from '../../runbooks/kit/kit-layout.ts';
import { summariseKit } from '../../runbooks/kit/kit-manifest.ts';
import { beginUpdate, discardUpdate } from '../../runbooks/kit/kit-update.ts';
import { nextKitNumber } from '../../runbooks/kit/kits.ts';
import { signRecoveryPlan } from '../recovery-plan/build-plan.ts';
import { locatePackedBackups } from '../test-and-restore/locate-backups.ts';
import { describeBackups, listUncopied } from './backups/select-backups.ts';
import { CollectedSecrets } from './collect-secrets.ts';
import { announceTo, type Gathered, gatherKit, type GatherRequest } from './gather-kit.ts';
import { KitDraft } from './kit-draft.ts';
import { addReadme } from './kit-readme.ts';
import { listServerGaps } from './list-kit-gaps.ts';
import { listPrograms } from './list-programs.ts';
import { addRegister } from './pack-register.ts';
import { listRunbookTexts, writeRunbooks } from './pack-runbooks.ts';
import { refuseOtherFiles } from './protect-kit.ts';
import { prepareComputer } from './stock/open-kit.ts';
import { listStockSteps } from './stock/stock-recovery.ts';

export interface PackRequest extends GatherRequest {
  withProgram: boolean;
  /** Where the drive is kept, for the recovery plan. Defaults to the last answer. An empty text clears it. */
  keptAt?: string | undefined;
  /** The user has agreed that the other files in the folder become part of the kit. */
  acceptsOtherFiles?: boolean | undefined;
}

interface Packing extends Omit<PackRequest, 'keptAt'> {
  keptAt: string | null;
  number: number;
  draft: KitDraft;
  secrets: CollectedSecrets;
  gathered: Gathered;
}

/**
 * What cannot be included is listed in `gaps`, and does not stop the packing.
 * @throws EngineError `usage`, `waiting`, `refused`, `disk`, or `bad` if it was cancelled. The earlier kit is unchanged.
 */
export async function packKit(folder: DataFolder, given: PackRequest): Promise<PackedKit> {
  const { journal } = folder;
  const keptAt = given.keptAt === undefined ? readPackDefaults(journal).keptAt : given.keptAt.trim() || null;
  validate(folder, given, keptAt);
  const kit = resolve(given.to);
  const request = { ...given, to: kit };
  const secrets = new CollectedSecrets();
  try {
    createFolderDurably(kit);
    const draft = new KitDraft(kit);
    refuseOtherFiles(kit, draft, request);
    // A locked device key must not turn a signed kit into an unsigned one.
    if (existsSync(join(kit, MANIFEST_FILE))) journal.deviceSigner();
    const gathered = await gatherKit(folder, draft, secrets, request);
    const number = Math.max(nextKitNumber(journal, kit), highestKitNumber(journal, 'kit.signed') + 1);
    const packed = await writeKit(folder, { ...request, keptAt, number, draft, secrets, gathered });
    locatePackedBackups(folder, kit);
    return packed;
  } catch (thrown) {
    attempt(() => discardUpdate(kit));
    if (request.signal.aborted)
      throw new EngineError('bad', 'Packing was cancelled.', { hint: 'The kit in the folder was not changed.' });
    throw toDiskError(thrown, `writing ${kit}`);
  } finally {
    secrets.wipe();
  }
}

function validate({ dataDir }: DataFolder, { to: kit, withProgram }: PackRequest, keptAt: string | null): void {
  if (withProgram) requirePackableProgram();
  if (!isAbsolute(kit))
    throw new EngineError('usage', `"${kit}" is not an absolute path.`, { hint: 'Select a folder on the drive.' });
  if (keptAt !== null && !/^\P{C}{1,200}$/u.test(keptAt))
    throw new EngineError('usage', 'The location of the kit is too long, or contains non-printable characters.', {
      hint: 'Use a single line of at most 200 characters.',
    });
  if (resolve(kit) === dataDir || pathBelow(dataDir, kit) !== null || pathBelow(kit, dataDir) !== null)
    throw new EngineError('refused', `${kit} overlaps with the data folder.`, {
      hint: 'Specify a separate folder, such as one on a USB drive.',
    });
}

async function writeKit(folder: DataFolder, packing: Packing): Promise<PackedKit> {
  const { journal, dataDir, options } = folder;
  const { to: kit, by, number, draft, gathered, withProgram, signal, onProgress } = packing;
  const { groups, contents, backups } = gathered;
  const { copies } = backups;
  const watch = { clock: options.clock, signal, onProgress };
  const canSign = journal.device.locked === null;
  addRegister(folder, draft, canSign);
  discardUpdate(kit);
  draft.requireRoom(sum(groups.flatMap(listRunbookTexts).map(({ size }) => size)) + copies.room, withProgram);

  const started = { folder: kit, number, by, with_backups: backups.systems };
  journal.append({ type: KIT_PACKING, run: null, actor: 'engine', data: started });
  beginUpdate(kit);
  const copied_bytes = await draft.copy(watch);
  await copies.write(draft, createProgressReporter(options.clock, copies, onProgress, 'backups'));
  await writeRunbooks(draft, groups, listRunbookTexts);
  const people = packPeople(draft.staging, journal);
  const { program, toolGaps } = await addProgramsAndGuides(folder, packing);
  const index = { ...contents, backups: copies.entries, files: draft.paths };
  draft.written.set(KIT_PATHS.contents, `${JSON.stringify(index, null, 1)}\n`);
  signal.throwIfAborted();
  const signing = canSign ? { ...watch, signer: journal.deviceSigner(), number, now: options.clock.now() } : null;
  const signed = await draft.commit(signing);
  copies.arrangeFolders();

  const found = [...listUncopied(backups, kit), ...gathered.gaps, ...toolGaps, ...listServerGaps(dataDir, kit)];
  const gaps = [...new Map(found.map((gap) => [gap.text, gap])).values()];
  const withBackups = <T extends { system: string }>(one: T) => ({
    ...one,
    backups: describeBackups(backups, one.system, found),
  });
  const sources = { ...gathered.sources, gaps, systems: gathered.sources.systems.map(withBackups) };
  recordPacked(folder, packing, signed?.root ?? null, sources);
  return {
    runbooks: gathered.runbooks,
    has_images: gathered.has_images,
    program,
    people,
    copied_bytes,
    kit: signed && summariseKit(signed),
    signer: journal.device.vkey,
    opened_by: contents.opened_by,
    kept_at: packing.keptAt,
    systems: gathered.systems.map(withBackups),
    gaps,
  };
}

/** What both the plan and the audit log say about the kit. */
function describeKit({ gathered: { contents, backups } }: Packing) {
  return {
    key: contents.opened_by?.key ?? null,
    scripts: contents.scripts,
    secrets: contents.secrets.map(({ system, name, file }) => ({ system, name, file })),
    backups: backups.copies.entries,
  };
}

const lacksKeyShares = ({ contents }: Gathered): boolean => contents.recipient !== null && contents.opened_by === null;

/** The README names the programs that its commands need, so it is prepared first. */
async function addProgramsAndGuides(folder: DataFolder, packing: Packing) {
  const { journal, dataDir, options } = folder;
  const { to: kit, number, keptAt, draft, secrets, gathered, withProgram, signal, onProgress } = packing;
  const { contents, groups, backups, replacements } = gathered;
  announceTo(onProgress)(KIT_STAGES.programs);
  const hasRunbookData = draft.paths.some((path) => plainDataPath(path) !== null);
  const stock = await listStockSteps(folder, { ...gathered, plaintexts: secrets.plaintexts, hasRunbookData }, signal);
  const runbooks = groups.flatMap(({ entries }) => entries.map(({ runbook }) => runbook));
  const source = { env: withToolbox(toolEnvironment(options.env, []), dataDir), dataDir, signal };
  const tools = await packStockTools(draft.staging, listPrograms(runbooks, stock), source);
  const program = withProgram ? await packProgram(draft.staging, options, source) : null;
  const packedAt = iso(options.clock.now());
  if (journal.device.locked === null) {
    const state = { lacksKeyShares: lacksKeyShares(gathered), missing: contents.missing, changes: [] };
    const described = { ...describeKit(packing), ...state, number, signed_at: packedAt, place: keptAt };
    draft.written.set(KIT_PATHS.plan, (await signRecoveryPlan(folder, { kit: described })).html);
  }
  const names = new Set([kit, draft.staging].flatMap((place) => namesInFolder(place)));
  addReadme(draft, {
    ...contents,
    backups: backups.copies.entries,
    packedAt,
    installers: [...names].filter((name) => INSTALL_SCRIPT.test(name)),
    replacements,
    jumpHosts: describeJumpHosts(dataDir),
    stock: [prepareComputer(tools.packed.length > 0), ...stock],
  });
  return { program, toolGaps: tools.left_out.map(toToolGap) };
}

function toToolGap({ program, why }: { program: string; why: string }): KitGap {
  const text = `The program ${program} is not in the kit. ${why}`;
  return { kind: 'tool', system: null, text, command: null };
}

/** @param root Null if the kit is not signed. */
function recordPacked({ journal }: DataFolder, packing: Packing, root: string | null, sources: PackedSources): void {
  const { to: folder, number, keptAt, gathered } = packing;
  const packed: KitPacked = {
    folder,
    number,
    root,
    kept_at: keptAt,
    lacks_key_shares: lacksKeyShares(gathered),
    is_on_laptop: isOnLaptop(folder),
    ...describeKit(packing),
    sources: { ...journal.blobs.put(Buffer.from(JSON.stringify(sources))) },
  };
  journal.appendAll([
    { type: KIT_PACKED, run: null, actor: 'engine', data: packed },
    ...(root === null ? [] : [{ type: 'kit.signed', run: null, actor: 'engine', data: { folder, number } } as const]),
  ]);
}
