/**
 * Reads a runbook: bytes in, the runbook or everything that is wrong with it out.
 *
 * Limits come first, then Markdown's block structure, then each YAML block with its schema, then the rules that look at
 * the whole. A runbook with an error is not a runbook: `runbook` is null whenever a finding is an error.
 */
import { hash } from 'node:crypto';
import type { LintFinding, Runbook } from '../../../contract/runbook.ts';
import { errorAt, sortAndDeduplicate } from '../../base/files/lint-finding.ts';
import { Assembly } from './assembly.ts';
import type { RunbookDraft } from './draft.ts';
import { insertIncludes, type LineOrigin, placeFinding, readBesideOnDisk } from './includes.ts';
import { decodeRunbook } from './limits.ts';
import { parseOutline } from './outline.ts';
import { noSteps } from './outline-findings.ts';
import { readPart } from './parts.ts';
import { repeated } from './rules/identity-rules.ts';
import { STRUCTURE_RULES } from './rules/structure-rules.ts';
import { withSystemNames } from './system/shared-values.ts';

/** A runbook as it is used, or why it cannot be. */
export interface RunbookReadResult {
  runbook: Runbook | null;
  findings: LintFinding[];
  /** The id in the front matter, also of a broken runbook when it can be made out. */
  id: string | null;
  /** Of the file. With includes or a system file: of its digest and theirs, a line each. */
  sha256: string;
  /** Digest of each included file, by name. */
  included: Record<string, string>;
  /** The same of files that were looked at as its system file and are not that; empty for those that are not there. */
  passedOver: Record<string, string>;
  parts: Runbook[];
}

export interface ParsedRunbook extends RunbookReadResult {
  /** For the linter: what could be read, also of a runbook with errors; null when its front matter is wrong. */
  draft: RunbookDraft | null;
  /** The lines of the draft count included text too; this says where each is written. */
  origins: LineOrigin[];
}

const hasError = (findings: readonly LintFinding[]): boolean => findings.some(({ severity }) => severity === 'error');

/** @param path named in the result and in messages; only included files are read, from its folder */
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
    const placed = withWrittenLines({ ...runbook, sha256 }, origins);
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
  // A runbook that is valid on its own does not need the file. In any other, this is the likely cause, so it comes first.
  if (system === null && lookup.faults.length === 0 && lookup.ignored !== undefined && hasError(findings))
    findings.push(errorAt({ line: 1, column: 1 }, 'system', lookup.ignored.message, lookup.ignored.fix));
  const placed = sortAndDeduplicate(findings).map((finding) => placeFinding(finding, origins));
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
