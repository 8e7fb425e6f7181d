/** Runs restore tests without a runbook. Records the selected backup before each test and the counts after it. */
import { randomBytes } from 'node:crypto';
import { EngineError } from '../../../contract/errors.ts';
import {
  RestoreTest,
  type BackupSource,
  type DatedRestorePoint,
  type RecognisedBackup,
} from '../../../contract/restore-test.ts';
import { toSentence, iso } from '../../../contract/wording.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { type BackupAccess, type RestoreTestDeps, withTestContext } from './test-context.ts';
import { removeLeftoverData } from './leftover-data.ts';
import type { AmendedRestoreTest, VerifiedSystem } from './verified-system.ts';
import { findRestoreTest, RESTORE_TEST_ENDED, RESTORE_TEST_STARTED, readRestoreTests } from './read-restore-tests.ts';
import { recogniseBackup } from '../../detection/recognise/recognise.ts';
import { type RestoreTestRequest, testRestorePoint } from './test-restore-point.ts';
import { CountsStore, withAccepted } from '../../comparison/previous/kept-counts.ts';
import { recordKeyUse } from '../../restore/key-trial/record-key-use.ts';
import { BACKUP_SECRET } from '../../backups/core/spec.ts';
import { CHANGES_ACCEPTED } from '../readiness/accepted-changes.ts';
import { selectForTime, withCoverage } from '../../detection/recognise/select-for-time.ts';
import { keepListedTime } from '../../backups/names/made-at.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';

export type { RestoreTestRequest } from './test-restore-point.ts';

export class BackupRestoreTests {
  readonly #deps: RestoreTestDeps;

  constructor(deps: RestoreTestDeps) {
    this.#deps = deps;
    // A failed cleanup must not block a recovery.
    attempt(() => removeLeftoverData(deps.dataDir));
  }

  /**
   * Does not write to the audit log.
   * @throws EngineError `not-found` if there is no backup, `bad` for an empty repository, or `refused` if access is
   * denied.
   */
  recognise(source: BackupSource, access: BackupAccess = {}): Promise<RecognisedBackup> {
    return withTestContext(this.#deps, source, access, (context) => recogniseBackup(source, context));
  }

  /**
   * A failed backup is returned as a result, and so is a cancelled test (`unknown`).
   * @throws EngineError if the requested restore point does not exist.
   */
  async prove(request: RestoreTestRequest): Promise<RestoreTest> {
    const copy = chooseRestorePoint(request);
    removeLeftoverData(this.#deps.dataDir);
    return withTestContext(this.#deps, request.backup.source, request, (context) =>
      this.#record(request, copy, context),
    );
  }

  /**
   * Returns the restore point for a point in time. Does not write to the audit log.
   * @throws EngineError `refused` if the backup does not cover the time.
   */
  async selectForTime(
    request: BackupAccess & Pick<RestoreTestRequest, 'backup' | 'copy'>,
    time: string,
  ): Promise<DatedRestorePoint> {
    const chosen = chooseRestorePoint(request);
    const backup = await this.withContext(request.backup.source, request, (context) =>
      withCoverage(request.backup, context).catch((thrown: unknown) => {
        if (!(thrown instanceof InconclusiveError)) throw thrown;
        throw new EngineError('refused', context.redactor.text(thrown.message), {
          hint: 'Fix the problem, then try again.',
        });
      }),
    );
    const named = request.copy === undefined ? backup.copies : [chosen];
    const selection = selectForTime(backup, named, { at: Date.parse(time), isCutoff: false });
    if ('copies' in selection) return selection.copies[0];
    throw new EngineError('refused', selection.problem, {
      hint: 'Specify another time with --time.',
      reason: 'time-not-covered',
    });
  }

  /** Records a restore test again under the same id if the cross-backup checks add to its result. */
  async judgeTogether(system: VerifiedSystem, signal: AbortSignal): Promise<AmendedRestoreTest[]> {
    const { clock, nodePath } = this.#deps;
    const amended = await system.judge({ clock, nodePath, signal });
    for (const { proof } of amended) this.#recordResult(proof);
    return amended;
  }

  /** Runs other work on a backup with its secrets and the toolbox. `work` also receives the engine's environment. */
  withContext<T>(
    source: BackupSource,
    access: BackupAccess,
    work: (context: BackupContext, env: RestoreTestDeps['env']) => Promise<T>,
  ): Promise<T> {
    return withTestContext(this.#deps, source, access, (context) => work(context, this.#deps.env));
  }

  /** Sorted oldest first. */
  list(): RestoreTest[] {
    return readRestoreTests(this.#deps.journal);
  }

  /** @param id A full id, an id prefix or "last". */
  get(id: string): RestoreTest {
    return findRestoreTest(this.list(), id);
  }

  /**
   * Marks the changes in a backup as intended. That backup becomes the reference backup for later comparisons.
   * @param id The comparison id.
   * @returns The name of the backup.
   */
  accept(id: string, by: string): string {
    const kept = new CountsStore(this.#deps.dataDir);
    const found = kept.find(id);
    if (found === null)
      throw new EngineError('not-found', `No changes with id "${id}" were found on this laptop.`, {
        hint: 'Test the backup again, and use the id from the warning.',
      });
    const { backup, copy } = found;
    const accepted = withAccepted(copy, id);
    if (accepted === null) return copy.name;
    this.#deps.journal.append({ type: CHANGES_ACCEPTED, run: null, actor: by, data: { id, copy: copy.name } });
    kept.keep(backup, accepted);
    return copy.name;
  }

  /** Returns who accepted the changes in this comparison, or null if they have not been accepted. */
  acceptedBy(id: string): string | null {
    return (
      [...this.#deps.journal.events({ types: [CHANGES_ACCEPTED] })].find(({ data }) => data['id'] === id)?.actor ?? null
    );
  }

  async #record(request: RestoreTestRequest, copy: DatedRestorePoint, context: BackupContext): Promise<RestoreTest> {
    const { journal, clock } = this.#deps;
    const { backup, by, runbook = null } = request;
    const choice = request.choice ?? {
      by: request.copy === undefined ? 'newest' : 'person',
      among: backup.copies.length,
    };
    const about = { id: randomBytes(6).toString('hex'), name: backup.name, copy: copy.name };
    const { words, draw, ...how } = choice;
    const started = journal.append({
      type: RESTORE_TEST_STARTED,
      run: null,
      actor: 'engine',
      data: {
        ...about,
        at: backup.pattern,
        by,
        runbook,
        choice: { ...how, ...(words === undefined ? {} : { words }), ...(draw === undefined ? {} : { draw }) },
      },
    });
    const { database, ...result } = await testRestorePoint(request, copy, context);
    const { level, made_at: madeAt, size } = result.evidence;
    const proof = RestoreTest.parse({
      ...result,
      id: about.id,
      evidence: { ...result.evidence, ...keepListedTime(backup.copies, copy, madeAt) },
      backup: database === undefined ? backup : { ...backup, source: { ...backup.source, database } },
      // Reading the full backup may have revealed a more accurate creation time.
      copy: {
        ...copy,
        size: size ?? copy.size,
        made_at: madeAt ?? copy.made_at,
      },
      choice,
      by,
      runbook,
      started_at: started.wall,
      ended_at: iso(clock.now()),
      level: level ?? null,
    });
    this.#recordResult(proof);
    const isNewest = copy.name === backup.copies[0]?.name;
    const place = { ...backup.source, at: copy.at ?? backup.pattern };
    // In a repository, only the latest restore point can be referenced.
    if (isNewest || copy.at !== undefined) {
      const secret = request.check?.cipher?.secret ?? context.passwordSecret ?? BACKUP_SECRET;
      await recordKeyUse(journal, { secret, place, isNewest: isNewest && copy.at !== backup.source.at }, context);
    }
    return proof;
  }

  #recordResult(proof: RestoreTest): void {
    const { journal } = this.#deps;
    const about = { id: proof.id, name: proof.backup.name, copy: proof.copy.name };
    const blob = journal.blobs.put(Buffer.from(JSON.stringify(proof), 'utf8'));
    journal.append({
      type: RESTORE_TEST_ENDED,
      run: null,
      actor: 'engine',
      data: { ...about, outcome: proof.outcome, level: proof.level, proof: { sha256: blob.sha256, size: blob.size } },
    });
  }
}

export function chooseRestorePoint({ backup, copy }: Pick<RestoreTestRequest, 'backup' | 'copy'>): DatedRestorePoint {
  const [newest] = backup.copies;
  if (newest === undefined)
    throw new EngineError('refused', toSentence(backup.summary), {
      hint: 'Provide the passphrase or keys for the backup.',
    });
  if (copy === undefined) return newest;
  const name = typeof copy === 'string' ? copy : copy.name;
  const found = backup.copies.find((one) => one.name === name || one.at === name);
  if (found !== undefined) return found;
  throw new EngineError('not-found', `Restore point ${name} was not found in ${backup.name}.`, {
    hint: `Use the same name format as the latest restore point: ${newest.name}`,
  });
}
