/** On the nightly server: publishes the kit, with the results of the run that has just ended. */
import { describeError, EngineError } from '../../../contract/errors.ts';
import { isVerified, type NightlyResult } from '../../../contract/nightly.ts';
import { partsOfCredential } from '../../base/secrets/keychain.ts';
import { parseSigningKey, type Signer } from '../../base/signed-note/note.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { readSystems } from '../../data-folder/open/systems-reader.ts';
import { ownRunbooksIn } from '../../runbooks/format/examples.ts';
import {
  KIT_PUBLISHED,
  KIT_PUBLISHING,
  type NightlyServer,
  publishedKitFolder,
  readNightlyServer,
} from '../../runbooks/kit/nightly-server-events.ts';
import { readRepositoryAccess } from '../kit/repository-access.ts';
import { loadHome } from '../status/collect-home.ts';
import { type PublishedResults, toPublishedResults } from '../status/published-results.ts';
import { withKitRepository } from './kit-repository.ts';
import { packForRepository } from './pack-for-repository.ts';
import { PUBLISHING_CREDENTIAL } from './setup-file.ts';

async function readSigner({ credentials }: DataFolder): Promise<Signer> {
  const answer = await credentials.read(...partsOfCredential(PUBLISHING_CREDENTIAL));
  if (answer.kind !== 'found')
    throw new EngineError('waiting', 'The key that signs it is not available.', {
      hint: 'Pass --vault-passphrase-file.',
    });
  try {
    return parseSigningKey(new TextDecoder().decode(answer.bytes));
  } finally {
    answer.bytes.fill(0);
  }
}

async function readResults(folder: DataFolder, night: NightlyResult): Promise<PublishedResults> {
  const { options } = folder;
  const reader = readSystems(options);
  try {
    const { systems } = await loadHome(reader, options.clock.now());
    return toPublishedResults(night, systems, ownRunbooksIn(reader.library.list()), folder.suspicions());
  } finally {
    reader.close();
  }
}

async function publish(folder: DataFolder, server: NightlyServer, night: NightlyResult, signal: AbortSignal) {
  const { journal, dataDir } = folder;
  const signer = await readSigner(folder);
  const access = await readRepositoryAccess(folder, server);
  // The laptop has uploaded kit 1. A number is never used twice, also after a failure.
  const number = [...journal.events({ types: [KIT_PUBLISHING] })].length + 2;
  journal.append({ type: KIT_PUBLISHING, run: null, actor: 'engine', data: { repository: server.repository, number } });
  const to = publishedKitFolder(dataDir);
  const results = await readResults(folder, night);
  const { kit, gaps } = await packForRepository(folder, { to, number, signer, by: 'nightly run', results, signal });
  const uploaded = await withKitRepository(folder, { ...server, access, signal }, async (store) => {
    // This comes first, because it frees space, and removes the lock of an interrupted upload.
    await store.removeOld();
    return store.upload(to, number);
  });
  journal.append({
    type: KIT_PUBLISHED,
    run: null,
    actor: 'engine',
    data: { number, root: kit.root, uploaded_bytes: uploaded },
  });
  return { published: { number, uploaded_bytes: uploaded }, gaps };
}

/** On any other machine, it returns the result as it is. */
export async function withPublishedKit(
  folder: DataFolder,
  night: NightlyResult,
  signal: AbortSignal,
): Promise<NightlyResult> {
  const server = readNightlyServer(folder);
  if (server?.knownAs !== 'server') return night;
  try {
    const { published, gaps } = await publish(folder, server, night, signal);
    const outcome = gaps.length > 0 && night.outcome === 'pass' ? 'warn' : night.outcome;
    return {
      ...night,
      outcome,
      published,
      summary: [night.summary, `Kit ${published.number} is published.`, ...gaps].join(' '),
    };
  } catch (thrown) {
    const why = signal.aborted ? 'The nightly run was stopped.' : describeError(thrown);
    const outcome = isVerified(night.outcome) ? 'unknown' : night.outcome;
    return {
      ...night,
      outcome,
      summary: `${night.summary} The kit was not published, so laptops get the one before. ${why}`,
    };
  }
}
