/** Report signatures (signer, role and revision) and the result of verifying them. */
import { z } from 'zod';
import { formatUtcDateTime, pluralize } from './wording.ts';
import { ActionItem } from './after-action.ts';

/** All fields except `vkey` are part of the signed note. */
export const ReportSignature = z.object({
  person: z.string(), // person id
  name: z.string(),
  role: z.string(), // operator, witness, compliance-officer, or another role that the runbook allows
  at: z.string(),
  enrolled_at: z.string(), // shows whether the signer was enrolled before the incident started
  note: z.string(), // C2SP signed note with the signatures of the person and this device
  vkey: z.string(), // the person's verifier key
});
export type ReportSignature = z.infer<typeof ReportSignature>;

/** A revision is frozen when it is first signed. `sha256` is the digest that its signatures cover. */
export const RevisionSignatures = z.object({
  number: z.int(),
  sha256: z.string(),
  issued_at: z.string(),
  signatures: z.array(ReportSignature),
});
export type RevisionSignatures = z.infer<typeof RevisionSignatures>;

/** The signing status of a run's report. */
export const ReportStatus = z.object({
  run: z.string(),
  over: z.boolean(), // the report can only be signed after the run has ended
  /** The latest issued revision. `current` is true if nothing has been recorded since. */
  issued: RevisionSignatures.extend({ current: z.boolean() }).nullable(),
  earlier: z.array(RevisionSignatures),
  /**
   * The signing roles for this report, each with its eligible signers: enrolled, not revoked and not yet signed. The
   * last operator is listed first.
   */
  roles: z.array(
    z.object({
      role: z.string(),
      title: z.string(),
      signed: z.string().nullable(),
      may: z.array(z.object({ id: z.string(), name: z.string() })),
    }),
  ),
  /** Fields that have been neither entered nor measured. */
  open: z.array(z.string()),
  /** The items of a tabletop exercise's improvement plan that need an owner or a due date before it can be signed. */
  unassigned: z.array(ActionItem.pick({ id: true, runbook: true, title: true, owner: true, due: true })).optional(),
});
export type ReportStatus = z.infer<typeof ReportStatus>;

export const ReportVerification = z.object({
  ok: z.boolean(),
  run: z.string(),
  revision: z.int(),
  sha256: z.string(), // recomputed from the canonical bytes
  /** `known` is true if the key belongs to a person enrolled on this laptop or was explicitly trusted. */
  signatures: z.array(
    z.object({ name: z.string(), role: z.string(), at: z.string(), holds: z.boolean(), known: z.boolean() }),
  ),
  /**
   * Only set for a page that the device signed alone, such as a test report or a draft. Null if its signature cannot be
   * parsed.
   */
  page: z.object({ title: z.string(), at: z.string() }).nullable().optional(),
  device: z.object({ name: z.string(), known: z.boolean(), fingerprint: z.string().optional() }).nullable(),
  problems: z.array(z.object({ kind: z.string(), message: z.string() })),
});
export type ReportVerification = z.infer<typeof ReportVerification>;

export const UNKNOWN_KEY = {
  kind: 'signature.unknown-key',
  message:
    'The file matches its signature, but the key is not trusted on this laptop. Ask the owner of the signing laptop for the device key fingerprint from "blackstart audit-log key", then run: blackstart report verify FILE --trust "TWELVE WORDS"',
};

export const NO_PERSONAL_SIGNATURE = {
  kind: 'report.unsigned',
  message: 'No person has signed this revision. To sign it, run: blackstart report sign RUN --as PERSON',
};

interface VerificationSummary {
  tone: 'green' | 'amber' | 'red';
  headline: string;
}

/** Gives the same words for every kind of report. */
export function summariseVerification(verification: ReportVerification): VerificationSummary {
  const { page, run, revision, signatures, problems } = verification;
  const kinds = problems.map(({ kind }) => kind);
  const isDraft = page != null && kinds.includes(NO_PERSONAL_SIGNATURE.kind);
  if (kinds.some((kind) => kind !== UNKNOWN_KEY.kind && !(isDraft && kind === NO_PERSONAL_SIGNATURE.kind)))
    return { tone: 'red', headline: 'The report is NOT valid.' };
  const subject =
    page == null
      ? `run ${run}, revision ${revision}, ${pluralize(signatures.length, 'signature', 'signatures')}`
      : `"${page.title}", signed ${isDraft ? 'by the device ' : ''}${formatUtcDateTime(page.at)}`;
  if (kinds.includes(UNKNOWN_KEY.kind))
    return {
      tone: 'amber',
      headline: `The ${isDraft ? 'draft' : 'report'} is intact, but its signer is NOT verified: ${subject}.`,
    };
  return isDraft
    ? { tone: 'amber', headline: `The draft is intact, but NO person has signed it: ${subject}.` }
    : { tone: 'green', headline: `The report is valid: ${subject}.` };
}
