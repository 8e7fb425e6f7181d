/** Derives the released fields `decisions`, `ignored`, `gaps` and `notes` from the findings of a proposal. */
import type { ProposedFinding, ServerProposal } from '../../contract/add-server.ts';
import { NOT_PROTECTED } from '../../contract/not-protected.ts';
import { Draft, type ServerDraft } from './draft.ts';

const textsOf = (findings: readonly ProposedFinding[]): string[] => findings.map(({ text }) => text);

function ofServer({ findings }: ServerProposal) {
  const decisions = findings.flatMap(({ decision, accepted, subject, text, evidence }) => {
    if (decision === undefined || accepted !== undefined) return [];
    const title = decision.kind === 'not-protected' ? `${NOT_PROTECTED}: ${subject}` : subject;
    return { ...decision, title, detail: evidence ?? text };
  });
  const ignored = findings.flatMap(({ decision, accepted, server, since, id, subject: title, evidence: detail }) =>
    decision && accepted ? { server, since, id, title, detail, ignored: accepted.reason } : [],
  );
  const notes = textsOf(findings.filter(({ decision, systems }) => decision === undefined && systems.length === 0));
  return { decisions, ignored, notes };
}

function ofSystem({ findings }: ServerProposal, { addition }: Draft) {
  const own = findings.filter(({ systems, code }) => systems.includes(addition.system) && code !== 'excluded');
  const gaps = own.filter(({ decision, code }) => decision && decision.kind !== 'data' && code !== 'not-checked');
  const notes = own.filter(({ decision, code }) => decision === undefined || code === 'backup-differs');
  return { gaps: textsOf(gaps), notes: textsOf(notes) };
}

/** For a named system, `proposal` keeps its released form, and `server` has the rest. */
export function toProposalJson(draft: ServerDraft) {
  const { proposal, named } = draft;
  const rows = proposal.rows.map(({ details, ...row }) => {
    if (details === null || named !== undefined) return { ...row, details: null };
    const released = ofSystem(proposal, new Draft(draft, row.id));
    return { ...row, details: { ...details, proposal: { ...details.proposal, ...released } } };
  });
  const server = { ...proposal, ...ofServer(proposal), rows };
  if (named === undefined) return { proposal: server };
  return { proposal: { ...named.proposal, ...ofSystem(proposal, named), settings: named.settings }, server };
}
