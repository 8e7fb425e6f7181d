/** From a recognised backup and one of its copies to the proof of that copy. */
import type { BackupProof, CopyChoice, DatedCopy, ProofProgress } from '../../../contract/prove.ts';
import type { BackupContext } from '../../backup/core/context.ts';
import { findingOf } from '../../backup/core/finding-of.ts';
import type { BackupAccess } from './proof-context.ts';
import { buildSpec, type SpecRequest } from '../../backup/recognise/build-spec.ts';
import { trackProgress } from '../../backup/core/track-progress.ts';
import { type VerifyRequest, verifyBackup, type BackupResult } from '../../backup/verify/verify-backup.ts';
import { backupTitle } from '../../backup/copies/detect-content.ts';
import { FORMATS } from '../../backup/formats/formats.ts';
import { withStoredCredentials } from '../../backup/sources/s3/stored-credentials.ts';
import { isProven } from '../../../contract/nightly.ts';
import { excuseEmptyDump } from '../../backup/contents/servers-own.ts';
import { withoutContent } from '../../backup/judge/node-verdict.ts';

export interface ProofRequest extends BackupAccess, SpecRequest, Omit<VerifyRequest, 'name' | 'isCheck' | 'pattern'> {
  /** One of `backup.copies`, or its name; default the newest. */
  copy?: DatedCopy | string | undefined;
  choice?: CopyChoice | undefined;
  by: string;
  /** Another backup of the same place, of the same kind of server, has rows. */
  isBesideData?: boolean | undefined;
  runbook?: string | null | undefined;
  /** The time of a restore is needed, so files are written too, if there is room. */
  isTimed?: boolean | undefined;
  onProgress?: ((progress: ProofProgress) => void) | undefined;
}

type RestoreResult = Omit<BackupResult, 'amount' | 'parts' | 'hasRows'> & Pick<BackupProof, 'tree' | 'comparison'>;

/** Never throws: what cannot be told is `unknown`. */
export async function restoreCopy(
  request: ProofRequest,
  copy: DatedCopy,
  given: BackupContext,
): Promise<RestoreResult> {
  const progress = trackProgress(given.clock, request.onProgress);
  const context = {
    ...given,
    hidesData: true,
    streamsFiles: request.isTimed !== true,
    progress: progress.report,
    tracker: progress,
  };
  progress.report('looking at the backup');
  const spec = await buildSpec(request, copy, given).catch((thrown: unknown) => findingOf(thrown, given.signal));
  const { amount, parts, hasRows, ...found } =
    'outcome' in spec
      ? withoutContent(spec)
      : await withStoredCredentials(spec, context, (withKeys) =>
          verifyBackup(spec, withKeys, { ...request, ...comparingOf(request), name: copy.name }),
        );
  // Tables without units are shown in those of the newest copy, which may be of another kind.
  if (!('outcome' in spec) && spec.engine !== request.backup.engine)
    found.tables = found.tables.map((table) => ({
      ...table,
      units: table.units ?? FORMATS[spec.engine].content.units,
    }));
  const mayBeExcused = request.isBesideData === true && !hasRows && !('outcome' in spec);
  const result = mayBeExcused ? { ...found, ...excuseEmptyDump(found, copy.name, found.tables) } : found;
  const { outcome } = result;
  const title = 'outcome' in spec ? '' : backupTitle(spec.engine, request.backup.version ?? '');
  const summary = amount === '' || (parts.length === 0 && outcome !== 'pass') ? result.summary : `${amount} came back.`;
  const tree = { name: copy.name, title, outcome, summary, parts };
  const warnings =
    request.copy === undefined || copy === request.backup.copies[0] ? (request.backup.warnings ?? []) : [];
  if (warnings.length === 0 || !isProven(outcome)) return { ...result, tree };
  return { ...result, outcome: 'warn', summary: [result.summary, ...warnings].join(' '), tree };
}

/** A copy that chance, a search or an auditor chose is far from any that was proven, and is no measure for the next. */
function comparingOf({ backup, choice, against }: ProofRequest): VerifyRequest {
  const isDrawn = choice !== undefined && choice.by !== 'newest' && choice.by !== 'person';
  return { pattern: backup.pattern, against: isDrawn ? 'nothing' : against };
}
