/** Runs verification in a child process, so it does not block the engine or affect the locks of an open journal. */
import { EngineError, ErrorEnvelope, fromEnvelope } from '../../../contract/errors.ts';
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import { AuditLogMatch, AuditLogVerification } from '../../../contract/audit-log.ts';
import type { VerifyAuditLogOptions } from './verify-audit-log.ts';

const VerifierReply = z.union([
  z.object({ verification: AuditLogVerification }),
  z.object({ match: AuditLogMatch }),
  z.object({ error: ErrorEnvelope }),
]);
export type VerifierReply = z.infer<typeof VerifierReply>;

const MAX_ANSWER_BYTES = 16 * 1024 * 1024;
/** Large enough for a note with a hundred signatures, and within the Linux limit for a single argument. */
const MAX_PAPER_BYTES = 64 * 1024;
/** The verifier inherits only the variables that it needs to locate a temporary folder for its copy. */
const PASSED_ON = ['TMPDIR', 'TEMP', 'TMP', 'SystemRoot'];

/** Resolves to `verify-child.ts` or its bundle. */
const PROGRAM = fileURLToPath(new URL('./verify-child.ts', import.meta.url));

/**
 * Runs `verifyAuditLog` in a child process. Throws the same errors, or EngineError `internal` if the child cannot run.
 *
 * @param node the Node binary. The packaged app must use its own `runtime/node`, because Electron's executable cannot
 * run the script.
 */
export async function verifyAuditLogInChild(
  dataDir: string,
  { anchors = [] }: VerifyAuditLogOptions = {},
  node = process.execPath,
): Promise<AuditLogVerification> {
  const answer = await ask(node, ['verify', dataDir, ...anchors]);
  if ('verification' in answer) return answer.verification;
  throw unexpected(answer);
}

/** Runs `matchAuditLog` in a child process, like `verifyAuditLogInChild`. */
export async function matchAuditLogInChild(
  dataDir: string,
  text: string,
  witnesses: readonly string[] = [],
  node = process.execPath,
): Promise<AuditLogMatch> {
  if (Buffer.byteLength(text) > MAX_PAPER_BYTES || text.includes('\0'))
    throw new EngineError('refused', 'The input is not a checkpoint file or a list of checkpoint words.', {
      hint: 'Use the output of "blackstart audit-log checkpoint", or its twelve words.',
    });
  const answer = await ask(node, ['match', dataDir, text, ...witnesses]);
  if ('match' in answer) return answer.match;
  throw unexpected(answer);
}

function unexpected(answer: VerifierReply): EngineError {
  return 'error' in answer
    ? fromEnvelope(answer.error)
    : new EngineError('internal', 'The verifier returned an unexpected response.');
}

async function ask(node: string, argv: readonly string[]): Promise<VerifierReply> {
  const env = Object.fromEntries(
    PASSED_ON.flatMap((name) => (process.env[name] === undefined ? [] : [[name, process.env[name]]])),
  );
  const answer = await new Promise<string>((resolve, reject) => {
    execFile(
      node,
      [PROGRAM, ...argv],
      { maxBuffer: MAX_ANSWER_BYTES, env, windowsHide: true },
      (error, stdout, stderr) => {
        if (error === null) resolve(stdout);
        else
          reject(
            new EngineError(
              'internal',
              `The verifier failed to run: ${stderr.trim() === '' ? error.message : stderr.trim()}`,
              { cause: error },
            ),
          );
      },
    );
  });
  return VerifierReply.parse(JSON.parse(answer));
}
