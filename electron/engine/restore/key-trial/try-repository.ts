/** Tests a key on a repository by listing its backups with the repository's own tool, which requires the key. */
import { posix } from 'node:path';
import { sampleOpened, sampleRefused, sampleUndecided, type SampleVerdict } from '../../keys/verify/judge-plain.ts';
import type { CopyPosition } from '../../keys/register/backup-access.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { type FoundRepository, listRepository } from '../../detection/restore-points/list-repository.ts';
import type { RepositoryRestorePoint } from '../../backups/formats/format.ts';
import { findManifests } from '../../backups/formats/duplicity/backup-sets.ts';
import type { BackupLocation } from '../../backups/sources/location.ts';
import { NOT_ENCRYPTED } from './sealed-kind.ts';
import { tryKeyOnFile } from './try-file.ts';
import { tryKeyEncodings } from './try-spellings.ts';

/** A name that never matches a real secret. */
const NO_SECRET = 'no key';

export interface CopyVerdict extends SampleVerdict {
  which: CopyPosition;
  name: string;
  size?: number | undefined;
  madeMs?: number | undefined;
}

interface RepositoryTrial {
  place: BackupLocation;
  positions: readonly CopyPosition[];
  secrets: readonly string[];
  context: BackupContext;
}

/** pgBackRest stanzas can have different passphrases, so each one is tested. */
export async function tryKeyOnRepository(repository: FoundRepository, trial: RepositoryTrial): Promise<CopyVerdict[]> {
  if (repository.engine === 'duplicity') return tryManifests(repository.source.at, trial);
  const closed = await listRepository(repository, trial.place, trial.context, NO_SECRET);
  const { source, other_stanzas: others = [] } = closed.known;
  const verdict: SampleVerdict & { copies?: readonly RepositoryRestorePoint[] } =
    closed.state === 'locked'
      ? await tryKeyEncodings(trial.secrets, trial.context, (secret) => listWithKey(repository, secret, trial))
      : closed.state === 'listed'
        ? NOT_ENCRYPTED
        : sampleUndecided(closed.result.summary.replace(/\.$/u, ''));
  const { copies = [] } = verdict;
  const name = [posix.basename(source.at), ...(source.stanza === undefined ? [] : [source.stanza])].join(', ');
  const verdicts = trial.positions.map((which): CopyVerdict => {
    const copy = copies.at(which === 'newest' ? 0 : -1);
    if (copy === undefined) return { ...verdict, which, name };
    const size = copy.size === 0 ? undefined : copy.size;
    return { ...verdict, which, name: `${copy.name} in ${name}`, size, madeMs: copy.madeMs };
  });
  for (const stanza of others)
    verdicts.push(...(await tryKeyOnRepository({ ...repository, source: { ...source, stanza } }, trial)));
  return verdicts;
}

async function listWithKey(
  repository: FoundRepository,
  secret: string,
  { place, context }: RepositoryTrial,
): Promise<SampleVerdict & { copies: RepositoryRestorePoint[] }> {
  const listed = await listRepository(repository, place, context, secret);
  const { title } = repository.format.repository;
  if (listed.state === 'listed')
    return {
      ...sampleOpened('authenticated', `the key unlocked the ${title}, which lists this backup`),
      copies: listed.copies,
    };
  if (listed.state === 'failed') return { ...sampleUndecided(listed.result.summary.replace(/\.$/u, '')), copies: [] };
  const verdict = {
    'right-key': sampleRefused(`the ${title} uses a different passphrase or key`),
    key: sampleUndecided(`the ${title} also requires its key file, which is stored separately`),
    passphrase: sampleUndecided(`the key for the ${title} is passphrase-protected, and the passphrase is missing`),
  }[listed.lack];
  return { ...verdict, copies: [] };
}

/** Duplicity lists backup sets by file name alone, and encrypts each set separately with gpg. */
async function tryManifests(
  at: string,
  { place, positions, secrets, context }: RepositoryTrial,
): Promise<CopyVerdict[]> {
  const sets = findManifests((await place.list(at)).filter((file) => posix.dirname(file.at) === at));
  const verdicts: CopyVerdict[] = [];
  for (const which of positions) {
    const { name, manifest, size, madeMs } = sets.at(which === 'newest' ? 0 : -1) ?? { name: 'no backup' };
    const verdict =
      manifest === undefined
        ? sampleUndecided('the backup has no manifest: it is still being written or was interrupted')
        : await tryKeyOnFile(manifest, place, secrets, context);
    verdicts.push({ ...verdict, which, name: `${name} in ${posix.basename(at)}`, size, madeMs });
  }
  return verdicts;
}
