/** Verifies the signature of each approval in a run. */
import type { ApprovalSignature } from '../../../contract/report.ts';
import type { JournalEvent } from '../../audit-log/journal/journal.ts';
import {
  ApprovalReader,
  isApprovalSigned,
  matchesApproval,
  type RecordedApproval,
} from '../../audit-log/verify/approvals.ts';

export interface CheckedApproval {
  step: string;
  by: string;
  at: string;
  signature: ApprovalSignature;
}

interface ApprovalSources {
  events: readonly JournalEvent[];
  before?: readonly JournalEvent[];
  enrolments: readonly JournalEvent[];
  readText: (sha256: string) => string | null;
}

export function checkApprovals({ events, before = [], enrolments, readText }: ApprovalSources): CheckedApproval[] {
  const check = (entries: readonly JournalEvent[], isOwn: boolean): CheckedApproval[] => {
    const reader = new ApprovalReader();
    return entries.flatMap((entry) => {
      reader.take(entry);
      const approval = reader.approvals.pop();
      if (approval === undefined) return [];
      const note = approval.note === null ? null : readText(approval.note);
      return { step: approval.step, by: approval.person, at: entry.wall, signature: judge(approval, note, isOwn) };
    });
  };
  const own = [...enrolments, ...events].sort((a, b) => a.seq - b.seq);
  return [...check(before, false), ...check(own, true)];
}

/**
 * Keys of people enrolled on another laptop stay in its bundle, so only the text of their notes can be checked here.
 */
function judge(approval: RecordedApproval, note: string | null, isOwn: boolean): ApprovalSignature {
  const { vkey, isSimulated } = approval;
  if (isSimulated) return { state: 'simulated' };
  if (note === null) return { state: 'invalid' };
  if (!isOwn) return { state: matchesApproval(approval, Buffer.from(note)) ? 'other-laptop' : 'invalid' };
  const isValid = vkey !== null && isApprovalSigned(approval, Buffer.from(note), vkey);
  return isValid ? { state: 'valid', note, vkey } : { state: 'invalid' };
}
