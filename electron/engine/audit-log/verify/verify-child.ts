/**
 * Entry point of the verifier process, which prints one JSON document to stdout. Usage:
 * `verify-child verify DATA_DIR [ANCHOR]…` or `verify-child match DATA_DIR TEXT [WITNESS]…`
 */
import { toEnvelope } from '../../../contract/errors.ts';
import { matchAuditLog } from './match-audit-log.ts';
import { verifyAuditLog } from './verify-audit-log.ts';
import type { VerifierReply } from './verify-in-child.ts';

async function answer(task: string, dataDir: string, rest: readonly string[]): Promise<VerifierReply> {
  try {
    return task === 'match'
      ? { match: await matchAuditLog(dataDir, rest[0] ?? '', rest.slice(1)) }
      : { verification: await verifyAuditLog(dataDir, { anchors: rest }) };
  } catch (thrown) {
    return { error: toEnvelope(thrown) };
  }
}

const [, , task = '', dataDir = '', ...rest] = process.argv;
process.stdout.write(JSON.stringify(await answer(task, dataDir, rest)));
