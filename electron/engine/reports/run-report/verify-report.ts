/**
 * Verifies that a report is unchanged since signing: its data matches the signed digest, the signatures belong to the
 * named people, and the named device signed the file's bytes.
 */
import { hash } from 'node:crypto';
import { EngineError, nullIfRefused } from '../../../contract/errors.ts';
import { Report, type ReportStep } from '../../../contract/report.ts';
import {
  NO_PERSONAL_SIGNATURE,
  type ReportSignature,
  type ReportVerification,
  type RevisionSignatures,
} from '../../../contract/report-signature.ts';
import { judgeSigner, type Trust } from '../../../verifier/verdict.ts';
import { openNote, parseVerifier, splitNote, type Verifier } from '../../base/signed-note/note.ts';
import { isApprovalSigned } from '../../audit-log/verify/approvals.ts';
import { reportDigest, formatStatement } from './canonical-report.ts';
import { REPORT_META } from '../../base/document/paper.ts';
import { splitSignedFile, type SignableFormat } from './file-signature.ts';
import { renderWithLegacyRenderers } from './legacy-renderers.ts';
import {
  ASK_FOR_ORIGINAL,
  describeDevice,
  FILE_CHANGED,
  readByteSignature,
  verifyPage,
  withSignerProblem,
} from '../signed-pages/signed-page.ts';
import { isRecord } from '../../base/files/plain-data.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { isNestedTooDeeply, NESTED_TOO_DEEPLY } from '../../base/files/nesting.ts';

/** Data available on the laptop that issued the report. On other laptops, all of it is empty. */
export interface LocalKnowledge extends Trust {
  /** All verifier keys ever enrolled, keyed by person ID. */
  people: ReadonlyMap<string, readonly string[]>;
  /** Returns the digest of a revision issued in this audit log, or null. */
  issued(run: string, revision: number): string | null;
  /** Returns the report whose stored Markdown or CSV file has this digest, or null. */
  findByFile(sha256: string): Report | null;
  /**
   * Returns the reports in this audit log. Used for Markdown and CSV files from releases that stored no file digests.
   */
  reports(): Iterable<Report>;
}

type Problem = ReportVerification['problems'][number];

interface EmbeddedData {
  format: SignableFormat;
  text: string;
  value: unknown;
}

/**
 * @param bytes The file contents.
 * @throws EngineError `refused` if the file is not a report.
 */
export function verifyReport(bytes: Uint8Array, known: LocalKnowledge): ReportVerification {
  const page = verifyPage(bytes, known);
  if (page !== null) return page;
  const recorded = known.findByFile(hash('sha256', bytes));
  if (recorded !== null) return judge(recorded, null, known);
  const text = decode(bytes);
  const embedded = readEmbeddedData(text);
  if (embedded === null) return verifyOtherFormat(text, known);
  if (isNestedTooDeeply(embedded.value))
    return broken(embedded.value, `The file is not a valid report: it is ${NESTED_TOO_DEEPLY}.`);
  const read = Report.safeParse(embedded.value);
  if (!read.success)
    return broken(
      embedded.value,
      `The file is not a valid report: ${read.error.issues[0]?.path.join('.') ?? ''} ${read.error.issues[0]?.message ?? ''}`.trim(),
    );
  return judge(read.data, embedded, known);
}

function decode(bytes: Uint8Array): string {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch (cause) {
    throw new EngineError('refused', 'The file is not a report: it is not a text file.', {
      hint: 'PDF files cannot be verified. Verify the HTML or JSON report instead.',
      cause,
    });
  }
}

/** Extracts the embedded report data, or returns null if there is none. */
function readEmbeddedData(text: string): EmbeddedData | null {
  const inside = new RegExp(`<meta name="${REPORT_META}" content="([A-Za-z0-9+/=]+)">`, 'u').exec(text)?.[1];
  const json = inside === undefined ? text : Buffer.from(inside, 'base64').toString('utf8');
  const value = parseJson(json);
  if (isRecord(value) && 'blackstart_report' in value)
    return { format: inside === undefined ? 'json' : 'html', text, value };
  // Treat a corrupt report as a report, so that an altered file cannot pass as another file type.
  if (/^\s*\{\s*"blackstart_report"/u.test(json) || inside !== undefined || text.includes(`name="${REPORT_META}"`))
    return { format: 'json', text, value: value ?? null };
  return null;
}

function broken(value: unknown, message: string): ReportVerification {
  const identity = isRecord(value) ? value['identity'] : undefined;
  const run = isRecord(identity) && typeof identity['run'] === 'string' ? identity['run'] : '';
  return {
    ok: false,
    run,
    revision: 0,
    sha256: '',
    signatures: [],
    device: null,
    problems: [{ kind: 'report.shape', message }],
  };
}

/**
 * Verifies a Markdown or CSV file whose digest is not in the audit log. It can only be genuine if an earlier release
 * wrote it.
 */
function verifyOtherFormat(text: string, known: LocalKnowledge): ReportVerification {
  const isMarkdown = /^# (?:After-action report: |[^]*\n[^\n]+, run \d{8}-\d{6}-[0-9a-f]+\n)/u.test(text);
  const isCsv = text.startsWith('number,id,title,phase,kind,state,verdict,');
  if (!isMarkdown && !isCsv)
    throw new EngineError('refused', 'The file is not a Blackstart report.', {
      hint: 'Specify an HTML or JSON report file.',
    });
  for (const report of known.reports()) {
    for (const genuine of renderWithLegacyRenderers(report, isMarkdown ? 'md' : 'csv'))
      if (genuine === text) return judge(report, null, known);
  }
  const what = isMarkdown ? 'Markdown' : 'CSV';
  return broken(
    null,
    `This ${what} file does not match any signed report in this audit log. It was modified, is a draft, or belongs to a different audit log. Verify the HTML or JSON report instead; those formats include their signatures.`,
  );
}

function judge(report: Report, embedded: EmbeddedData | null, known: LocalKnowledge): ReportVerification {
  const problems: Problem[] = [];
  const { approval, identity } = report;
  const sha256 = reportDigest(embedded?.value ?? report);
  const device = deviceOf(report);
  const file = embedded === null ? null : readFileSignature(embedded);
  // Nobody vouches for the device named in a draft, so the key that counts is the one that signed the file.
  const draft = approval.signatures.length === 0 ? file : null;
  if (draft?.isIntact === false) problems.push(FILE_CHANGED);
  if (embedded !== null && approval.signatures.length > 0)
    problems.push(...findFileProblems(report, embedded, file, device));
  const current = { number: approval.revision.number, sha256, signatures: approval.signatures };
  const signatures = judgeSignatures(report, current, device, known, problems);
  for (const earlier of approval.earlier) judgeSignatures(report, earlier, device, known, problems);
  judgeApproval(report, sha256, known, problems);
  problems.push(...findInvalidApprovals(report, known));
  const signer = draft?.key ?? device;
  // A personal signature covers the device key, so either one establishes where the report came from.
  const vkeys = [signer?.vkey ?? [], approval.signatures.map(({ vkey }) => vkey)].flat();
  const trust = { ...known, trusted: [...known.trusted, ...known.people.values()].flat() };
  const isSigned = draft !== null || signatures.length > 0;
  const all = isSigned ? withSignerProblem(problems, vkeys, trust) : problems;
  return {
    ok: all.length === 0,
    run: identity.run,
    revision: approval.revision.number,
    sha256,
    signatures,
    problems: all,
    device: signer === null ? null : describeDevice(signer, known),
    ...(draft === null ? {} : { page: { title: draft.title, at: draft.at } }),
  };
}

type FileSignature = NonNullable<ReturnType<typeof readByteSignature>> & { isIntact: boolean };

function readFileSignature({ format, text }: EmbeddedData): FileSignature | null {
  const split = splitSignedFile(format, text);
  if (split === null) return null;
  const signed = readByteSignature(split.note);
  return signed && { ...signed, isIntact: signed.sha256 === hash('sha256', split.content) };
}

/** @param device The device key named in the report data. The personal signatures cover it, so it cannot be swapped. */
function findFileProblems(
  report: Report,
  { format, text, value }: EmbeddedData,
  file: FileSignature | null,
  device: Verifier | null,
): Problem[] {
  const problem = (kind: string, what: string): Problem[] => [{ kind, message: `${what} ${ASK_FOR_ORIGINAL}` }];
  if (file === null) {
    if (report.integrity.files_signed) return problem('file.unsigned', 'The file signature is missing or corrupt.');
    return [...renderWithLegacyRenderers(value, format)].includes(text) ? [] : [FILE_CHANGED];
  }
  if (file.key.vkey !== device?.vkey)
    return problem('file.other-key', 'The file was not signed with the key of the laptop that created the report.');
  return file.isIntact ? [] : [FILE_CHANGED];
}

/**
 * Reports from releases f91b718 and 85f2703 do not include the approval notes. `audit-log verify` checks those instead.
 */
function findInvalidApprovals(
  { execution, identity, integrity, taken_over }: Report,
  known: LocalKnowledge,
): Problem[] {
  const holds = (step: string, { by, role, signature }: ReportStep['approvers'][number]): boolean => {
    if (signature === undefined) return integrity.files_signed !== true;
    if (signature.state === 'simulated') return identity.type === 'tabletop';
    if (signature.state === 'other-laptop') return taken_over !== undefined;
    if (signature.state !== 'valid' || known.people.get(by)?.includes(signature.vkey) === false) return false;
    const claim = { run: identity.run, step, person: by, role, shown: null };
    return isApprovalSigned(claim, Buffer.from(signature.note), signature.vkey);
  };
  return execution.flatMap(({ id, approvers }) =>
    approvers
      .filter((one) => one.verdict === 'approved' && !holds(id, one))
      .map(({ name }) => ({
        kind: 'approval.signature',
        message: `The approval of step ${id} by ${name} has no valid signature.`,
      })),
  );
}

function deviceOf({ integrity }: Report): Verifier | null {
  const key = integrity.signatures.find(({ what }) => what === 'this laptop')?.key;
  return key === undefined ? null : nullIfRefused(() => parseVerifier(key));
}

type Judged = Pick<RevisionSignatures, 'number' | 'sha256' | 'signatures'>;

function judgeSignatures(
  report: Report,
  { number, sha256, signatures }: Judged,
  device: Verifier | null,
  known: LocalKnowledge,
  problems: Problem[],
): ReportVerification['signatures'] {
  return signatures.map((signature, index) => {
    const before = signatures[index - 1]?.note ?? null;
    const wanted = formatStatement({ ...signature, run: report.identity.run, revision: number, sha256, before });
    const fault = signatureFault(signature, wanted, device);
    const who = `${signature.name} as ${signature.role}${number === report.approval.revision.number ? '' : ` on revision ${number}`}`;
    if (fault !== null)
      problems.push({ kind: fault.kind, message: `The signature of ${who} is invalid: ${fault.why}.` });
    const enrolled = known.people.get(signature.person) ?? [];
    if (enrolled.length > 0 && !enrolled.includes(signature.vkey))
      problems.push({
        kind: 'signature.other-key',
        message: `The signature of ${who} uses a key that was never registered on this laptop for ${signature.person}.`,
      });
    return {
      name: signature.name,
      role: signature.role,
      at: signature.at,
      holds: fault === null,
      known: enrolled.includes(signature.vkey) || judgeSigner([signature.vkey], known) === 'known',
    };
  });
}

function signatureFault(
  { note, vkey, person }: ReportSignature,
  wanted: string,
  device: Verifier | null,
): { kind: string; why: string } | null {
  const signer = nullIfRefused(() => parseVerifier(vkey));
  if (signer === null || signer.name !== `person/${person}`)
    return { kind: 'signature.key', why: 'the key is unreadable or belongs to a different person' };
  try {
    const { text } = splitNote(note);
    if (text !== wanted)
      return {
        kind: 'signature.other',
        why: text.includes(`\nsha256 ${/^sha256 (\S+)$/mu.exec(wanted)?.[1] ?? ''}\n`)
          ? 'the signed statement does not match the report'
          : 'it was made for different content',
      };
    openNote(note, [signer]);
    if (device !== null) openNote(note, [device]);
    return null;
  } catch (thrown) {
    if (thrown instanceof EngineError) return { kind: 'signature.wrong', why: thrown.message.replace(/\.$/u, '') };
    throw thrown;
  }
}

/** Checks that the signers are distinct people and that the digest matches the revision in the local audit log. */
function judgeApproval(
  { approval, identity, people }: Report,
  sha256: string,
  known: LocalKnowledge,
  problems: Problem[],
): void {
  const { signatures, compliance, revision } = approval;
  if (signatures.length === 0) problems.push(NO_PERSONAL_SIGNATURE);
  const last = signatures.findLast(({ role }) => role === 'compliance-officer') ?? null;
  if (JSON.stringify(last) !== JSON.stringify(compliance))
    problems.push({
      kind: 'report.compliance',
      message: 'The compliance sign-off does not match the compliance officer’s signature.',
    });
  const operators = new Set(people.filter(({ part }) => part === 'operator').map(({ id }) => id));
  for (const { person, name, role } of signatures) {
    if (role !== 'operator' && operators.has(person))
      problems.push({
        kind: 'signature.not-independent',
        message: `${name} was the operator of this run and also signed as ${role}.`,
      });
  }
  if (new Set(signatures.map(({ person }) => person)).size !== signatures.length)
    problems.push({ kind: 'signature.twice', message: 'The same person signed twice.' });
  const issued = known.issued(identity.run, revision.number);
  if (issued !== null && issued !== sha256)
    problems.push({
      kind: 'report.other',
      message: `Digest mismatch for revision ${revision.number}: the local audit log has ${issued}, but the report has ${sha256}.`,
    });
}
