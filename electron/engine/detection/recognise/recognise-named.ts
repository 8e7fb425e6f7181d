/** Resolves the backup specified in a system file, at its primary or fallback location. */
import { posix } from 'node:path';
import type { ProbeOf } from '../../../contract/check.ts';
import { EngineError } from '../../../contract/errors.ts';
import { type BackupSource, type RecognisedBackup, locationOf } from '../../../contract/restore-test.ts';
import { toSentence } from '../../../contract/wording.ts';
import { verdictFromError } from '../../backups/core/finding-of.ts';
import { type BackupContext, findMissingKeyPart } from '../../backups/core/context.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import { seriesPattern } from '../../backups/names/series.ts';
import { backupFailed } from '../../backups/core/fault.ts';
import { sealedFolderOf } from '../../backups/sources/kit/copy-index.ts';
import { recogniseBackup } from './recognise.ts';
import { InconclusiveError, unknown, type CheckVerdict } from '../../backups/core/outcome.ts';
import type { ProbeResult } from '../../../contract/readiness.ts';
import { isRemoteLocation, withoutLocalScheme } from '../../../contract/repository-address.ts';

export type NamedBackup = ProbeOf<'backup'>;

/** True for every backup in a system file. */
export const isRecognisedByContent = ({ engine, or_at: other, rows }: NamedBackup): boolean =>
  engine === undefined || (other ?? rows) !== undefined;

const given = (text: string | undefined): string | undefined => (text === '' ? undefined : text);

/** Returns one source per location. Empty values count as unset. */
export function sourcesOf({ or_at: other, ...backup }: NamedBackup): NamedBackup[] {
  return [backup, ...(other === undefined ? [] : [{ ...backup, ...other }])]
    .filter(({ at }) => at !== '')
    .map((one) => ({
      ...one,
      endpoint: given(one.endpoint),
      region: given(one.region),
      credentials: given(one.credentials),
      ca: given(one.ca),
      wal: given(one.wal),
      database: given(one.database),
      stanza: given(one.stanza),
      only: given(one.only),
      rows: one.rows?.filter(({ table }) => table !== ''),
      // The path in the fallback location replaces that of each step.
      restores:
        one.only === backup.only ? one.restores : one.restores?.map((restore) => ({ ...restore, only: one.only })),
      holds: one.holds?.filter((path) => path !== ''),
    }));
}

export const NO_SOURCE = unknown('refused', 'The backup address is empty. Specify an address.');

/** Returns true if this location provided no backup to evaluate, so the fallback is worth trying. */
export function gaveNoCopy({ outcome, evidence }: CheckVerdict | ProbeResult): boolean {
  if (outcome === 'fail') return evidence.fault === 'missing';
  const { reason } = evidence;
  return outcome === 'unknown' && typeof reason === 'string' && NOT_REACHED.test(reason);
}

const NOT_REACHED =
  /^(?:unreachable|not-found|tls|clock|credentials(?:-missing)?|login|denied|locked|no-permission|server-error|tool-missing|archived|time-not-covered)$/u;

/**
 * @param context must have the decryption secret in `passwordSecret`
 * @returns a verdict if there is no backup that can be opened
 */
export async function recogniseNamed(
  named: NamedBackup,
  context: BackupContext,
): Promise<RecognisedBackup | CheckVerdict> {
  const { ca, wal, database } = named;
  const absolute = (path: string): string => (isRemoteLocation(path) ? path : context.resolve(path));
  const at = absolute(withoutLocalScheme(named.at));
  // A recovery kit has a folder of plain files as an archive.
  const engine = named.engine === 'folder' && sealedFolderOf(at) !== null && at.endsWith('.tar') ? 'tar' : named.engine;
  const source: BackupSource = {
    ...locationOf(named),
    at,
    ca: ca && absolute(ca),
    wal: wal && absolute(wal),
    database,
  };
  try {
    const backup = await recogniseBackup(source, context, engine);
    return whyClosed(backup, named, context) ?? whyAmbiguous(backup, named) ?? backup;
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) return verdictFromError(thrown, context.signal);
    if (thrown.cause instanceof InconclusiveError) return verdictFromError(thrown.cause, context.signal);
    if (thrown.code === 'not-found') return backupFailed('missing', thrown.message, { path: at, level: null });
    if (thrown.code === 'bad') return backupFailed('damaged', thrown.message, { path: at, level: 'seen' });
    return verdictFromError(thrown, context.signal);
  }
}

function whyClosed({ needs, summary }: RecognisedBackup, { cipher }: NamedBackup, context: BackupContext) {
  if (needs === null) return null;
  if (needs === 'store-keys') return unknown('credentials-missing', toSentence(summary));
  if (cipher === undefined)
    return unknown(
      'secret-missing',
      `The backup is encrypted. Set the field key to the name of the secret that holds its ${needs}.`,
    );
  const missing = findMissingKeyPart(context, cipher.secret);
  if (missing === undefined) return backupFailed('wrong-key', toSentence(summary), { level: 'seen' });
  return unknown('secret-missing', `The secret ${missing} is not available, so the backup cannot be opened.`, {
    missing_secret: missing,
  });
}

/** Rejects an ambiguous address, because the latest backup of the wrong database would also restore without errors. */
function whyAmbiguous(backup: RecognisedBackup, { stanza }: NamedBackup): CheckVerdict | null {
  const { source, copies, pattern, others, other_stanzas: stanzas = [] } = backup;
  if (stanza === undefined && stanzas.length > 0)
    return unknown(
      'ambiguous',
      `The repository contains several backup series: ${listSome([source.stanza ?? '', ...stanzas])}. Select one with the field stanza.`,
    );
  const newest = copies[0]?.at ?? source.at;
  const isMeant = newest === source.at || posix.basename(source.at) === seriesPattern(posix.basename(newest));
  if (others.length === 0 || isMeant) return null;
  return unknown(
    'ambiguous',
    `Found several backup series at ${source.at}: ${listSome([pattern, ...others])}. Select one with the field at.`,
  );
}
