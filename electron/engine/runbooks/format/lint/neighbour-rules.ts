/** Lint rules for external references: other runbooks, contacts and message templates. */
import { dirname, join, resolve } from 'node:path';
import type { LintFinding, Runbook } from '../../../../contract/runbook.ts';
import { isFile } from '../../../base/files/file-access.ts';
import { readContacts } from '../../../audit-log/people/read-contacts.ts';
import type { RunbookDraft } from '../draft.ts';
import { errorAt, closestWord, warningAt, type TextPosition } from '../../../base/files/lint-finding.ts';
import { readTextFile } from '../../../base/files/read-text-file.ts';
import { runbookPaths, runbooksIn } from '../library.ts';
import { paramsEscapingRehearsal } from '../rules/rehearsal-rules.ts';
import { checkMessageTemplate } from '../rules/text-rules.ts';
import { EngineError } from '../../../../contract/errors.ts';
import { SIZE_LIMITS } from '../../../../contract/limits.ts';
import { parseOrReuse } from '../parse-recent.ts';
import { readRunbookBytes } from '../read-runbook.ts';
import { findUnrehearsedSteps } from './rehearsed-calls.ts';
import { findEarlyMessage } from './message-rules.ts';
import { takesValue } from '../../../../contract/shown-params.ts';

/** Valid runbooks, keyed by id. */
export type OtherRunbooks = ReadonlyMap<string, Runbook>;

/** Ensures that each file is parsed only once per lint run. */
export type RunbookCache = Map<string, Runbook[]>;

/**
 * Finds runbooks in the file's folder and one level up or down, where a system's runbooks are kept. The limit avoids
 * scanning an entire disk.
 */
export function neighboursOf(path: string, known: RunbookCache): OtherRunbooks {
  const folder = dirname(resolve(path));
  const found = new Map<string, Runbook>();
  for (const root of [folder, dirname(folder)]) {
    for (const relative of runbookPaths(root, 1).slice(0, 200)) {
      const file = join(root, relative);
      const runbooks = known.get(file) ?? readNeighbour(file);
      known.set(file, runbooks);
      for (const runbook of runbooks) if (!found.has(runbook.front.id)) found.set(runbook.front.id, runbook);
    }
  }
  return found;
}

/** Treats an unreadable neighbour as missing. Its own errors are reported when it is linted. */
function readNeighbour(path: string): Runbook[] {
  try {
    return runbooksIn(parseOrReuse(readRunbookBytes(path), path));
  } catch (error) {
    if (error instanceof EngineError) return [];
    throw error;
  }
}

export function lintReferencedRunbooks(draft: RunbookDraft, known: RunbookCache = new Map()): LintFinding[] {
  const calls = draft.runbook.steps.some(({ block }) => block.kind === 'call');
  return [
    ...(calls ? judgeCalls(draft, neighboursOf(draft.runbook.path, known)) : []),
    ...judgePeople(draft),
    ...judgeTemplateFiles(draft),
  ];
}

const isShared = (caller: Runbook, called: Runbook, name: string): boolean =>
  caller.system?.values.includes(name) === true && takesValue(called, name);

function* judgeCalls(draft: RunbookDraft, neighbours: OtherRunbooks): Iterable<LintFinding> {
  for (const [step, locate] of draft.steps) {
    const { block } = step;
    if (block.kind !== 'call' || block.runbook === draft.runbook.front.id) continue;
    const at = locate(['runbook']);
    const called = neighbours.get(block.runbook);
    if (called === undefined) {
      const meant = closestWord(block.runbook, neighbours.keys());
      const fix = meant === null ? 'Put its file in the same folder.' : `Did you mean ${meant}?`;
      yield errorAt(at, 'unknown-runbook', `Runbook ${block.runbook} was not found in this runbook's folder.`, fix);
      continue;
    }
    const trail = callsBack(called, draft.runbook.front.id, neighbours);
    if (trail !== null) {
      const circle = [draft.runbook.front.id, ...trail].join(' calls ');
      yield errorAt(at, 'call-cycle', `Circular runbook call: ${circle}.`, 'Remove one of the calls.');
      continue;
    }
    const params = called.front.params ?? {};
    const known = `Available parameters: ${Object.keys(params).join(', ') || 'none'}.`;
    for (const name of Object.keys(block.params ?? {}))
      if (!Object.hasOwn(params, name))
        yield errorAt(
          locate(['params', name], 'key'),
          'unknown-name',
          `${block.runbook} has no parameter ${name}.`,
          known,
        );
    for (const [name, param] of Object.entries(params)) {
      const value = block.params?.[name] ?? param.default ?? ('glob' in param ? param.glob : undefined);
      if (param.required === true && value === undefined && !isShared(draft.runbook, called, name))
        yield errorAt(
          at,
          'missing-field',
          `${block.runbook} requires the parameter ${name}.`,
          `Add params: {${name}: …}.`,
        );
    }
    for (const name of paramsEscapingRehearsal(block, draft.runbook.front.params, params))
      yield errorAt(
        locate(['params', name]),
        'rehearsal-hits-production',
        `In a rehearsal, this overrides the rehearsal value defined in ${block.runbook}.`,
        'Pass a parameter that has a rehearsal value, or omit it.',
      );
    for (const { step, name } of needsOfCall(called, new Set(draft.runbook.front.lost), neighbours)) {
      const message = `Step ${step} depends on ${name}, which is assumed to be down, so it would wait forever.`;
      yield warningAt(at, 'lost-dependency', message, 'Add an alternate to that step, or remove needs_alive.');
    }
    const early = findEarlyMessage(draft.runbook, step, called);
    if (early !== undefined)
      yield warningAt(
        at,
        'back-too-early',
        `Step ${early.id} of ${block.runbook} announces the recovery before this runbook has finished.`,
        'Call a part that excludes that step, or add a condition to the step and disable it in this call.',
      );
    for (const { path, message, fix } of findUnrehearsedSteps(draft.runbook, step, called, (id) => neighbours.get(id)))
      yield warningAt(locate(path), 'call-not-rehearsed', message, fix);
  }
}

/**
 * Returns the steps of a called runbook, recursively, that depend on a lost service and have no alternate. Steps are
 * named as in the audit log.
 */
function needsOfCall(
  called: Runbook,
  lost: ReadonlySet<string>,
  neighbours: OtherRunbooks,
  seen: readonly string[] = [],
): { step: string; name: string }[] {
  const { id } = called.front;
  if (lost.size === 0 || seen.includes(id)) return [];
  return called.steps.flatMap(({ id: step, block }) => {
    if (block.modes?.live === 'skip' || block.modes?.live === 'simulate') return [];
    const next = block.kind === 'call' ? neighbours.get(block.runbook) : undefined;
    const checked =
      block.kind === 'check' && typeof block.check === 'string'
        ? called.checks.find((check) => check.id === block.check)?.block.needs_alive
        : undefined;
    const unknown = [...(block.needs_alive ?? []), ...(checked ?? [])].filter(
      (name) => lost.has(name) && block.alternate?.when_dead.includes(name) !== true,
    );
    return [
      ...unknown.map((name) => ({ step: `${id}/${step}`, name })),
      ...(next === undefined ? [] : needsOfCall(next, lost, neighbours, [...seen, id])),
    ];
  });
}

/** Returns the call path from `runbook` to `home`, or null if there is none. Each runbook is visited once. */
function callsBack(
  runbook: Runbook,
  home: string,
  neighbours: OtherRunbooks,
  seen = new Set<string>(),
): string[] | null {
  const { id } = runbook.front;
  if (seen.has(id)) return null;
  seen.add(id);
  for (const { block } of runbook.steps) {
    if (block.kind !== 'call') continue;
    if (block.runbook === home) return [id, home];
    const next = neighbours.get(block.runbook);
    const trail = next === undefined ? null : callsBack(next, home, neighbours, seen);
    if (trail !== null) return [id, ...trail];
  }
  return null;
}

function judgePeople(draft: RunbookDraft): LintFinding[] {
  const folder = dirname(draft.runbook.path);
  return draft.runbook.audiences.flatMap(({ people }, index) => {
    if (people === undefined || people.includes('{{')) return [];
    const [file = '', group] = people.split('#');
    const at = draft.audiences[index]?.(['people']) ?? { line: 1, column: 1 };
    const path = resolve(folder, file);
    if (!isFile(path)) return [missingFile(at, file)];
    const { contacts, problem } = readContacts(path);
    if (problem !== null)
      return [
        errorAt(
          at,
          'unknown-file',
          problem,
          `Fix ${file}. Expected format: GROUP: [{ name: Ann Smith, phone: '+49 711 2345' }].`,
        ),
      ];
    const groups = Object.keys(contacts);
    return group === undefined || groups.includes(group)
      ? []
      : [
          errorAt(
            at,
            'unknown-group',
            `${file} has no group ${group}.`,
            `Available groups: ${groups.join(', ') || 'none'}.`,
          ),
        ];
  });
}

function judgeTemplateFiles(draft: RunbookDraft): LintFinding[] {
  const folder = dirname(draft.runbook.path);
  return [...draft.steps].flatMap(([{ block }, locate]) => {
    if (block.kind !== 'notify' || block.template_file === undefined || block.template_file.includes('{{')) return [];
    const file = resolve(folder, block.template_file);
    if (!isFile(file)) return [missingFile(locate(['template_file']), block.template_file)];
    return checkMessageTemplate(draft, readTextFile(file, { largest: SIZE_LIMITS.message }).text, locate).map(
      (finding) => ({
        ...finding,
        message: `In ${block.template_file}: ${finding.message}`,
      }),
    );
  });
}

function missingFile(at: TextPosition, file: string): LintFinding {
  const message = `${file} was not found in the runbook's folder.`;
  return errorAt(at, 'unknown-file', message, 'Create the file, or correct the path.');
}
