/**
 * Reads restore test results from the audit log. Each is stored as a blob, because the table list can exceed the event
 * size limit.
 */
import { hash } from 'node:crypto';
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import { RestoreTest } from '../../../contract/restore-test.ts';
import { readBlobText } from '../../audit-log/journal/blob-text.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { parseJson } from '../../base/platform/attempt.ts';

export const RESTORE_TEST_STARTED = 'proof.started';
export const RESTORE_TEST_ENDED = 'proof.ended';

const Ended = z.object({ proof: z.object({ sha256: z.string() }) });

/** Returns finished restore tests in log order, oldest first. Amended results are returned in their latest version. */
export function readRestoreTests(journal: Pick<JournalReader, 'events' | 'blobs'>): RestoreTest[] {
  const proofs = [...journal.events({ types: [RESTORE_TEST_ENDED] })].flatMap(({ data }) => {
    const digest = Ended.safeParse(data).data?.proof.sha256 ?? '';
    const text = readBlobText(journal.blobs, digest) ?? '';
    // Ignore a modified blob. `audit-log verify` reports it.
    if (hash('sha256', text) !== digest) return [];
    return RestoreTest.safeParse(parseJson(text)).data ?? [];
  });
  return [...new Map(proofs.map((proof) => [proof.id, proof])).values()];
}

/** @param wanted A full id, an id prefix or "last". */
export function findRestoreTest(proofs: readonly RestoreTest[], wanted: string): RestoreTest {
  const [found, second] = wanted === 'last' ? proofs.slice(-1) : proofs.filter(({ id }) => id.startsWith(wanted));
  if (found !== undefined && second === undefined) return found;
  throw new EngineError(
    'not-found',
    found === undefined
      ? `Restore test "${wanted}" not found.`
      : `More than one restore test id starts with "${wanted}".`,
    {
      hint: 'To list restore tests, run: blackstart prove --list',
    },
  );
}
