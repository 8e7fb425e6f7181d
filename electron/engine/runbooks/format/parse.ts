/**
 * Parses a runbook from bytes, returning either the runbook or all of its errors.
 *
 * Limits are checked first, then the Markdown block structure, then each YAML block against its schema, and finally the
 * cross-block rules. `runbook` is null if any finding is an error.
 */
import { hash } from 'node:crypto';
import type { LintFinding, Runbook } from '../../../contract/runbook.ts';
import { errorAt, sortAndDeduplicate } from '../../base/files/lint-finding.ts';
import { findMisnamed } from '../system-file/read-system.ts';
import { Assembly } from './assembly.ts';
import type { RunbookDraft } from './draft.ts';
import { withExamplesAsked } from './drafts/example-values.ts';
import { withLiveConfirmations } from './drafts/imported-steps.ts';
import { withUndirectedSimulated } from './drafts/undirected-imports.ts';
import { insertIncludes, type LineOrigin, mapFindingToSource, readBesideOnDisk } from './includes.ts';
import { decodeRunbook } from './limits.ts';
import { parseOutline } from './outline.ts';
import { noSteps } from './outline-findings.ts';
import { readPart } from './parts.ts';
import { repeated } from './rules/identity-rules.ts';
import { STRUCTURE_RULES } from './rules/structure-rules.ts';
import { withSystemNames } from '../system-file/shared-values.ts';

export interface RunbookReadResult {
  runbook: Runbook | null;
  findings: LintFinding[];
  /** The id from the front matter. Also set for an invalid runbook if it could be read. */
  id: string | null;
  /** Digest of the file. With includes or a system file, the digest of all their digests, one per line. */
  sha256: string;
  /** Digest of each included file, by name. */
  included: Record<string, string>;
  /** Digests of candidate system files that were not used. The digest is empty if the file does not exist. */
  passedOver: Record<string, string>;
  parts: Runbook[];
}

export interface ParsedRunbook extends RunbookReadResult {
  /**
   * The blocks that could be parsed, for the linter. Set even if there are errors, unless the front matter is invalid.
   */
  draft: RunbookDraft | null;
  /** Maps lines of the draft, which has its includes expanded, back to their source. */
  origins: LineOrigin[];
}

const hasError = (findings: readonly LintFinding[]): boolean => findings.some(({ severity }) => severity === 'error');

/** @param path Used in the result and in messages, and to resolve included files. The file itself is not read. */
export function parseRunbook(bytes: Uint8Array, path: string, readBeside = readBesideOnDisk(path)): ParsedRunbook {
  const ofFile = hash('sha256', bytes);
  const unread = {
    runbook: null,
    draft: null,
    id: null,
    sha256: ofFile,
    included: {},
    passedOver: {},
    parts: [],
    origins: [],
  };
  const decoded = decodeRunbook(bytes);
  if ('finding' in decoded) return { ...unread, findings: [decoded.finding] };
  const own = parseOutline(decoded.text);
  const { outline, included, origins, findings: refusals } = insertIncludes(own, readBeside);
  if (outline === null)
    return { ...unread, id: new Assembly(own, path, readBeside).finish().id, included, findings: refusals };
  const { draft, findings, id, parts: blocks, lookup, ownParams } = new Assembly(outline, path, readBeside).finish();
  const { system } = lookup;
  const passedOver: Record<string, string> = {};
  const ownFiles = [system?.file, system?.compose?.file, system?.formerFile];
  for (const [file, digest] of Object.entries(lookup.digests))
    (digest !== '' && ownFiles.includes(file) ? included : passedOver)[file] = digest;
  const digests = Object.values(included);
  const sha256 = digests.length === 0 ? ofFile : hash('sha256', [ofFile, ...digests].join('\n'));
  const finished = (runbook: Runbook, ownDefaults: object = {}): Runbook => {
    const guarded = withExamplesAsked(withLiveConfirmations(withUndirectedSimulated(runbook)));
    const placed = withWrittenLines({ ...guarded, sha256 }, origins);
    return system === null ? placed : withSystemNames(placed, system, [...ownParams, ...Object.keys(ownDefaults)]);
  };
  const parts: Runbook[] = [];
  if (draft !== null) {
    for (const rule of STRUCTURE_RULES) findings.push(...rule(draft));
    if (draft.runbook.steps.length === 0 && !hasError(findings)) findings.push(noSteps(outline));
    const named = [{ value: draft.runbook.front, locate: draft.front }, ...blocks];
    findings.push(
      ...repeated(
        named.map(({ value, locate }) => ({ id: value.id, at: locate(['id']) })),
        'id',
      ),
    );
    for (const { value, locate } of hasError(findings) ? [] : blocks) {
      const part = readPart(draft, value, locate);
      parts.push(finished(part.runbook, value.defaults));
      findings.push(...part.findings);
    }
  }
  // An ignored system file only matters if the runbook has errors. It is then the likely cause, so report it first.
  const lacksSystem = system === null && lookup.faults.length === 0 && hasError(findings);
  const ignored = lacksSystem ? (lookup.ignored ?? findMisnamed(lookup, readBeside)) : undefined;
  if (ignored !== undefined) findings.push(errorAt({ line: 1, column: 1 }, 'system', ignored.message, ignored.fix));
  const placed = sortAndDeduplicate(findings).map((finding) => mapFindingToSource(finding, origins));
  const read = { findings: placed, draft, id, sha256, included, passedOver, origins };
  return draft === null || hasError(findings)
    ? { ...read, runbook: null, parts: [] }
    : { ...read, runbook: finished(draft.runbook), parts };
}

function withWrittenLines(runbook: Runbook, origins: readonly LineOrigin[]): Runbook {
  if (origins.length === 0) return runbook;
  const placed = <T extends { line: number }>(items: T[]): T[] =>
    items.map((item) => ({ ...item, line: origins[item.line - 1]?.line ?? item.line }));
  return { ...runbook, phases: placed(runbook.phases), steps: placed(runbook.steps), checks: placed(runbook.checks) };
}
