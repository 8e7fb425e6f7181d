/** RPC methods for the audit log and reports. */
import { z } from 'zod';
import { ExportedPack, PackVerification } from './audit-pack.ts';
import { Checkpoint, ImportedRun, AuditLogMatch, AuditLogVerification } from './audit-log.ts';
import { Replication, ReplicationRequest } from './replication.ts';
import { ReportFacts } from './report-facts.ts';
import { ReportStatus, ReportVerification } from './report-signature.ts';
import { none } from './method-shapes.ts';
import { PeriodRequest } from './annual-summary.ts';

export const AUDIT_LOG_METHODS = {
  /** Verifies this laptop's audit log, or the log that contains `run`, because the demo has its own log. */
  'record.verify': {
    params: z.strictObject({ anchors: z.array(z.string()).optional(), run: z.string().optional() }),
    result: AuditLogVerification,
  },
  /** `html` is the checkpoint as a page, with its signature. */
  'record.checkpoint': { params: none, result: Checkpoint.extend({ html: z.string() }) },
  'record.export': {
    params: z.strictObject({ run: z.string(), path: z.string() }),
    result: z.object({ path: z.string(), sha256: z.string() }),
  },
  /**
   * Compares a printed checkpoint with the audit log. `text` is the hash words, a signed note or the content of a QR
   * code. `path` is a file that contains any of these.
   */
  'record.match': {
    params: z.strictObject({ text: z.string().optional(), path: z.string().optional() }),
    result: AuditLogMatch,
  },
  /**
   * Lists copies of the audit log in an Object Lock bucket, latest first. `running` is the one in progress in this
   * process.
   */
  'record.replications': {
    params: none,
    result: z.object({ replications: z.array(Replication), running: z.boolean() }),
  },
  /** Resolves after the copy has been read back. */
  'record.replicate': { params: ReplicationRequest, result: Replication },
  /** Imports an evidence bundle from another laptop as read-only. */
  'record.import': { params: z.strictObject({ path: z.string() }), result: ImportedRun },
  /** Lists the imported runs. Each one is verified again on every call. */
  'record.imported': { params: none, result: z.object({ runs: z.array(ImportedRun) }) },
  /** Only for runs on this laptop. Reports of other runs are signed on the laptop that ran them. */
  'report.status': { params: z.strictObject({ run: z.string() }), result: ReportStatus },
  'report.complete': {
    params: z.strictObject({ run: z.string(), by: z.string(), facts: ReportFacts, reason: z.string().optional() }),
    result: ReportStatus,
  },
  'report.sign': {
    params: z.strictObject({ run: z.string(), person: z.string(), role: z.string(), passphrase: z.string() }),
    result: ReportStatus,
  },
  'report.verify': { params: z.strictObject({ path: z.string() }), result: ReportVerification },
  'report.html': { params: z.strictObject({ run: z.string() }), result: z.object({ html: z.string() }) },
  'report.write': {
    params: z.strictObject({ run: z.string(), format: z.enum(['html', 'json', 'csv', 'md']), path: z.string() }),
    result: z.object({ path: z.string() }),
  },
  /** Returns the signed summary of a period. */
  'summary.html': { params: PeriodRequest, result: z.object({ from: z.string(), to: z.string(), html: z.string() }) },
  'summary.write': {
    params: z.strictObject({ period: PeriodRequest, format: z.enum(['html', 'csv']), path: z.string() }),
    result: z.object({ path: z.string() }),
  },
  'pack.export': { params: z.strictObject({ period: PeriodRequest, path: z.string() }), result: ExportedPack },
  /** Verifies an audit pack against the keys that this laptop trusts. */
  'pack.verify': { params: z.strictObject({ path: z.string() }), result: PackVerification },
} as const;
