/** Proves backups that need no runbook, and records each proof: the choice of the copy before, the counts after. */
import { randomBytes } from 'node:crypto';
import { EngineError } from '../../../contract/errors.ts';
import { BackupProof, type BackupSource, type DatedCopy, type RecognisedBackup } from '../../../contract/prove.ts';
import { toSentence } from '../../../contract/wording.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { BackupContext } from '../../backup/core/context.ts';
import { type BackupAccess, type ProofDeps, removeLeftoverData, withProofContext } from './proof-context.ts';
import type { AmendedProof, ProvenSystem } from './proven-system.ts';
import { findProof, PROOF_ENDED, PROOF_STARTED, readProofs } from './read-proofs.ts';
import { recogniseBackup } from '../../backup/recognise/recognise.ts';
import { type ProofRequest, restoreCopy } from './restore-copy.ts';
import { KeptCounts } from '../../backup/comparison/kept-counts.ts';
import { recordKeyUse } from '../../backup/key-trial/record-key-use.ts';
import { BACKUP_SECRET } from '../../backup/core/spec.ts';
import { CHANGES_ACCEPTED } from '../readiness/accepted-changes.ts';

export type { ProofRequest } from './restore-copy.ts';

export class BackupProofs {
  readonly #deps: ProofDeps;

  constructor(deps: ProofDeps) {
    this.#deps = deps;
    // a folder that cannot be removed must not keep anybody from recovering
    attempt(() => removeLeftoverData(deps.dataDir));
  }

  /** Records nothing. EngineError `not-found` when no backup is there, `bad` for a repository without one, `refused` when it may not be read. */
  recognise(source: BackupSource, access: BackupAccess = {}): Promise<RecognisedBackup> {
    return withProofContext(this.#deps, source, access, (context) => recogniseBackup(source, context));
  }

  /** A backup that fails is a result, and so is a cancelled proof (`unknown`). EngineError when there is no such copy. */
  async prove(request: ProofRequest): Promise<BackupProof> {
    const copy = chooseCopy(request);
    removeLeftoverData(this.#deps.dataDir);
    return withProofContext(this.#deps, request.backup.source, request, (context) =>
      this.#record(request, copy, context),
    );
  }

  /** Each proof of which the others say more is recorded again, under its id. */
  async judgeTogether(system: ProvenSystem, signal: AbortSignal): Promise<AmendedProof[]> {
    const { clock, nodePath } = this.#deps;
    const amended = await system.judge({ clock, nodePath, signal });
    for (const { proof } of amended) this.#recordResult(proof);
    return amended;
  }

  /** For other work on a backup, with its secrets and the toolbox. `work` also gets the engine's own environment. */
  withContext<T>(
    source: BackupSource,
    access: BackupAccess,
    work: (context: BackupContext, env: ProofDeps['env']) => Promise<T>,
  ): Promise<T> {
    return withProofContext(this.#deps, source, access, (context) => work(context, this.#deps.env));
  }

  /** The oldest first. */
  list(): BackupProof[] {
    return readProofs(this.#deps.journal);
  }

  /** @param id or its first characters, or "last" */
  get(id: string): BackupProof {
    return findProof(this.list(), id);
  }

  /**
   * A person says that the changes of a copy are intended. Later copies are held against this one.
   * @param id of its comparison @returns the name of the copy
   */
  accept(id: string, by: string): string {
    const kept = new KeptCounts(this.#deps.dataDir);
    const found = kept.find(id);
    if (found === null)
      throw new EngineError('not-found', `This laptop knows no changes with the id "${id}".`, {
        hint: 'Prove the backup again, and take the id from its warning.',
      });
    const { backup, copy } = found;
    if (copy.standing !== 'doubted') return copy.name;
    this.#deps.journal.append({ type: CHANGES_ACCEPTED, run: null, actor: by, data: { id, copy: copy.name } });
    kept.keep(backup, { ...copy, standing: 'accepted' });
    return copy.name;
  }

  /** Who accepted the changes of this comparison; null while nobody has. */
  acceptedBy(id: string): string | null {
    return (
      [...this.#deps.journal.events({ types: [CHANGES_ACCEPTED] })].find(({ data }) => data['id'] === id)?.actor ?? null
    );
  }

  async #record(request: ProofRequest, copy: DatedCopy, context: BackupContext): Promise<BackupProof> {
    const { journal, clock } = this.#deps;
    const { backup, by, runbook = null } = request;
    const choice = request.choice ?? {
      by: request.copy === undefined ? 'newest' : 'person',
      among: backup.copies.length,
    };
    const about = { id: randomBytes(6).toString('hex'), name: backup.name, copy: copy.name };
    const { words, draw, ...how } = choice;
    const started = journal.append({
      type: PROOF_STARTED,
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
    const { database, ...result } = await restoreCopy(request, copy, context);
    const { level, made_at: madeAt, size } = result.evidence;
    const proof = BackupProof.parse({
      ...result,
      id: about.id,
      backup: database === undefined ? backup : { ...backup, source: { ...backup.source, database } },
      // reading it all may have shown better when it was made
      copy: {
        ...copy,
        size: size ?? copy.size,
        made_at: madeAt ?? copy.made_at,
      },
      choice,
      by,
      runbook,
      started_at: started.wall,
      ended_at: new Date(clock.now()).toISOString(),
      level: level ?? null,
    });
    this.#recordResult(proof);
    const isNewest = copy.name === backup.copies[0]?.name;
    const place = { ...backup.source, at: copy.at ?? backup.pattern };
    // Of a repository, only the newest copy can be named.
    if (isNewest || copy.at !== undefined) {
      const secret = request.check?.cipher?.secret ?? BACKUP_SECRET;
      await recordKeyUse(journal, { secret, place, isNewest: isNewest && copy.at !== backup.source.at }, context);
    }
    return proof;
  }

  #recordResult(proof: BackupProof): void {
    const { journal } = this.#deps;
    const about = { id: proof.id, name: proof.backup.name, copy: proof.copy.name };
    const blob = journal.blobs.put(Buffer.from(JSON.stringify(proof), 'utf8'));
    journal.append({
      type: PROOF_ENDED,
      run: null,
      actor: 'engine',
      data: { ...about, outcome: proof.outcome, level: proof.level, proof: { sha256: blob.sha256, size: blob.size } },
    });
  }
}

export function chooseCopy({ backup, copy }: Pick<ProofRequest, 'backup' | 'copy'>): DatedCopy {
  const [newest] = backup.copies;
  if (newest === undefined)
    throw new EngineError('refused', toSentence(backup.summary), {
      hint: 'Give the passphrase or the keys that open it.',
    });
  if (copy === undefined) return newest;
  const name = typeof copy === 'string' ? copy : copy.name;
  const found = backup.copies.find((one) => one.name === name || one.at === name);
  if (found !== undefined) return found;
  throw new EngineError('not-found', `${backup.name} has no copy ${name}.`, {
    hint: `Name a copy as the newest is named: ${newest.name}`,
  });
}
