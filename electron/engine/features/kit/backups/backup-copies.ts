/** The backups that a kit is to carry. One that cannot be copied becomes a gap, and keeps its earlier copy. */
import { mkdirSync, rmSync } from 'node:fs';
import { join, posix } from 'node:path';
import { EngineError } from '../../../../contract/errors.ts';
import type { KitGap } from '../../../../contract/kit.ts';
import { findSuspicion } from '../../../../contract/suspicion.ts';
import { toSentence } from '../../../../contract/wording.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { indexPathOf, readCopyIndex, storedName, storedPath } from '../../../backups/sources/kit/copy-index.ts';
import { namesInFolder } from '../../../base/files/file-access.ts';
import { errorMessage } from '../../../../contract/error-message.ts';
import { errorCode } from '../../../base/platform/attempt.ts';
import type { DataFolder } from '../../../data-folder/open/open-data-folder.ts';
import { type CopiedBackup, readKitContents } from '../../../runbooks/kit/kit-contents.ts';
import { listKitPaths, type OnKitBytes } from '../../../runbooks/kit/kit-files.ts';
import { KIT_PATHS, staysOnDrive } from '../../../runbooks/kit/kit-layout.ts';
import { MAX_KIT_FILES } from '../../../runbooks/kit/kit-manifest.ts';
import type { KitDraft } from '../kit-draft.ts';
import { planCopy, type PlannedCopy } from './plan-copy.ts';
import { type Origin, type SourceFile, withSourceContext, withSourceStore } from './source-store.ts';
import type { SystemBackup } from './system-backups.ts';
import { findKeptFiles, isIntact, type KeptFiles, roomFor, writeCopy } from './write-copy.ts';
import { lockedStoreError } from '../../../audit-log/credentials/locked-store.ts';

/** Leaves room in the manifest for the rest of the kit. */
const MAX_FILES = MAX_KIT_FILES - 10_000;

const idOf = ({ path }: Pick<CopiedBackup, 'path'>): string => path.split('/')[1] ?? '';

type Named = Pick<CopiedBackup, 'system' | 'backup'>;

function toEntry(
  { system, backup }: Named,
  { id, name, made_at, files }: Pick<PlannedCopy, 'id' | 'name' | 'made_at'> & { files: readonly { size: number }[] },
): CopiedBackup {
  const bytes = files.reduce((sum, { size }) => sum + size, 0);
  return { system, backup, path: posix.join(KIT_PATHS.backups, id, name), made_at, bytes };
}

interface Drive {
  kit: string;
  /** The snapshot key, or null if the credential store did not give it. */
  identity: string | null;
  signal: AbortSignal;
}

export class BackupCopies {
  /** Until `write` has ended, this is what is expected. */
  entries: CopiedBackup[] = [];
  readonly gaps: KitGap[] = [];
  readonly #folder: DataFolder;
  readonly #drive: Drive;
  readonly #parent: string;
  readonly #earlier: readonly CopiedBackup[];
  readonly #planned = new Map<string, PlannedCopy>();
  readonly #updates: { copy: PlannedCopy; kept: KeptFiles }[] = [];

  constructor(folder: DataFolder, drive: Drive) {
    this.#folder = folder;
    this.#drive = drive;
    this.#parent = join(drive.kit, KIT_PATHS.backups);
    this.#earlier = readKitContents(drive.kit)?.backups ?? [];
  }

  get files(): SourceFile[] {
    return [...this.#planned.values()].flatMap(({ files }) => files);
  }

  /** The space that the new files take, next to the earlier copies. */
  get room(): number {
    return roomFor(this.#updates.flatMap(({ copy, kept }) => copy.files.filter(({ name }) => !kept.has(name))));
  }

  /** Returns undefined if the drive keeps an earlier copy. */
  plannedOf(entry: CopiedBackup): PlannedCopy | undefined {
    return this.#planned.get(idOf(entry));
  }

  /** @throws EngineError `waiting` without the snapshot key, or `refused` if a copy would be lost */
  async plan(backups: readonly SystemBackup[], announce: (doing: string) => void): Promise<void> {
    if (backups.length > 0) this.#requireKey();
    const failed = new Map<SystemBackup, string>();
    for (const backup of backups) {
      announce(`Reading the backup ${backup.backup} of ${backup.system}`);
      const problems = [];
      for (const source of backup.sources) {
        const problem = await this.#attempt({ ...backup, source }, async (context) => {
          const planned = await planCopy(this.#folder, backup, source, context);
          await this.#refuseOlder(backup, planned);
          this.#add(backup, planned);
        });
        if (problem === null) break;
        problems.push(problem);
      }
      if (problems.length === backup.sources.length) failed.set(backup, problems.join(' '));
    }
    for (const [backup, why] of failed) await this.#keepEarlier(backup, why);
    for (const [backup, why] of failed) this.#refuseLoss(backup, why);
    for (const copy of this.#planned.values()) {
      announce(`Comparing the backups of ${copy.runbook.front.system} with the drive`);
      const kept = await findKeptFiles(copy, join(this.#parent, copy.id), this.#requireKey(), this.#drive.signal);
      this.#updates.push({ copy, kept });
    }
  }

  async write(draft: KitDraft, onBytes: OnKitBytes): Promise<void> {
    for (const { copy, kept } of this.#updates) {
      const target = { parent: join(draft.staging, KIT_PATHS.backups), identity: this.#requireKey(), onBytes };
      const why = await this.#attempt(copy, (context) =>
        withSourceStore(copy.source, context, (store) => writeCopy(copy, kept, store, target)),
      );
      if (why !== null) await this.#giveUp(copy, why);
      else for (const name of kept.keys()) draft.kept.add(posix.join(KIT_PATHS.backups, copy.id, storedName(name)));
    }
    const unchanged = this.entries.filter((entry) => this.plannedOf(entry) === undefined).map(idOf);
    const names = new Set(unchanged.flatMap((id) => [id, indexPathOf(id)]));
    for (const path of listKitPaths(this.#drive.kit))
      if (staysOnDrive(path) && names.has(idOf({ path }))) draft.kept.add(path);
  }

  /** Call this after the commit. Folders without files are not part of the manifest. */
  arrangeFolders(): void {
    const used = new Set(this.entries.map(idOf).flatMap((id) => [id, indexPathOf(id)]));
    for (const name of namesInFolder(this.#parent))
      if (!used.has(name)) rmSync(join(this.#parent, name), { recursive: true });
    for (const { id, folders } of this.#planned.values())
      for (const name of folders) mkdirSync(storedPath(join(this.#parent, id), name), { recursive: true });
  }

  async #giveUp({ id }: PlannedCopy, why: string): Promise<void> {
    const failed = this.entries.filter((entry) => idOf(entry) === id);
    this.entries = this.entries.filter((entry) => !failed.includes(entry));
    this.#planned.delete(id);
    for (const entry of failed) await this.#keepEarlier(entry, why);
    for (const entry of failed) this.#refuseLoss(entry, why);
  }

  #requireKey(): string {
    if (this.#drive.identity !== null) return this.#drive.identity;
    throw lockedStoreError('The snapshot key is locked or missing, so the kit cannot include backups.');
  }

  /** Returns why the work has failed, or null. */
  #attempt(origin: Origin, work: (context: BackupContext) => Promise<void>): Promise<string | null> {
    const { signal } = this.#drive;
    return withSourceContext(this.#folder, origin, signal, async (context) => {
      try {
        await work(context);
        return null;
      } catch (thrown) {
        signal.throwIfAborted();
        if (errorCode(thrown) === 'EFBIG') return 'The drive cannot store a file of this size. Format it as exFAT.';
        return context.redactor.text(toSentence(errorMessage(thrown)));
      }
    });
  }

  #add(backup: Named, planned: PlannedCopy): void {
    const shared = this.#planned.get(planned.id);
    if (shared === undefined && this.files.length + planned.files.length > MAX_FILES)
      throw new InconclusiveError('refused', `The backups in a kit can have at most ${MAX_FILES} files.`);
    // The later listing of a repository has the restore points of both systems.
    const copy = planned.isRepository ? planned : (shared ?? planned);
    this.#planned.set(copy.id, copy);
    this.entries.push(toEntry(backup, copy));
  }

  #earlierOf({ system, backup }: Named): CopiedBackup | undefined {
    return this.#earlier.find((one) => one.system === system && one.backup === backup);
  }

  /** The latest backups may have been deleted, or a fallback location may lag behind. */
  async #refuseOlder(backup: Named, planned: PlannedCopy): Promise<void> {
    const isBetter = (earlier: CopiedBackup | undefined): boolean => {
      const madeMs = Date.parse(earlier?.made_at ?? '');
      const isNewer = madeMs > Date.parse(planned.made_at) && madeMs <= this.#folder.options.clock.now();
      return isNewer && findSuspicion(this.#folder.suspicions().get(backup.system) ?? [], madeMs) === undefined;
    };
    if (isBetter(this.#earlierOf(backup)) && isBetter(await this.#verifyEarlier(backup)))
      throw new InconclusiveError('refused', 'It is older than the copy on the drive.');
  }

  /** A copy that is partly corrupt, or has another laptop's key, may still be the only one. */
  #refuseLoss(backup: Named, why: string): void {
    const earlier = this.#earlierOf(backup);
    if (earlier === undefined || this.entries.some((entry) => idOf(entry) === idOf(earlier))) return;
    const folder = join(this.#parent, idOf(earlier));
    if (namesInFolder(folder).length > 0)
      throw new EngineError(
        'refused',
        `Packing would delete the backup ${backup.backup} of ${backup.system} from the kit, because its copy can be neither verified nor replaced. ${why}`,
        { hint: `Specify another folder, or move ${folder} out of the kit.` },
      );
  }

  async #keepEarlier({ system, backup }: Named, why: string): Promise<void> {
    const kept = await this.#verifyEarlier({ system, backup });
    if (kept !== undefined) this.entries.push(kept);
    const effect = kept === undefined ? '' : ` The kit keeps the backup of ${kept.made_at.slice(0, 10)}.`;
    const text = `The latest restore point of the backup “${backup}” of ${system} was not copied. ${why}${effect}`;
    this.gaps.push({ kind: 'backup', system, text, command: null });
  }

  /** Returns what the drive has of a backup, if that is intact and not about to be replaced. */
  async #verifyEarlier(backup: Named): Promise<CopiedBackup | undefined> {
    const earlier = this.#earlierOf(backup);
    if (earlier === undefined || this.#planned.has(idOf(earlier))) return undefined;
    const folder = join(this.#parent, idOf(earlier));
    const index = readCopyIndex(folder, this.#requireKey());
    if (index === null) return undefined;
    for (const file of index.files) if (!(await isIntact(folder, file, this.#drive.signal))) return undefined;
    const stored = toEntry(backup, { ...index, id: idOf(earlier) });
    // In a shared repository, the index may have the time of another system's backup.
    return Date.parse(earlier.made_at) < Date.parse(stored.made_at) ? { ...stored, made_at: earlier.made_at } : stored;
  }
}
