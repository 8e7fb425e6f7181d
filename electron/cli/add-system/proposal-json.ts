/** The JSON form of what `system add` proposes. */
import type { ServerDraft } from './draft.ts';

/** For a named system, `proposal` describes that system, and `server` has the rest. */
export function toProposalJson({ proposal, named }: ServerDraft) {
  if (named === undefined) return { proposal };
  const rows = proposal.rows.map((row) => ({ ...row, details: null }));
  return { proposal: { ...named.proposal, settings: named.settings }, server: { ...proposal, rows } };
}
