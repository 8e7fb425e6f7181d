/** Checks that ids and names are unique within the file. */
import type { LintFinding } from '../../../../contract/runbook.ts';
import type { RunbookDraft, FieldLocator } from '../draft.ts';
import { type TextPosition, errorAt } from '../../../base/files/lint-finding.ts';
import { lineMark } from '../includes.ts';

/** Steps, checks, audiences, injects and symptoms share one id namespace. */
export function checkUniqueIds(draft: RunbookDraft): LintFinding[] {
  const all: { id: string; at: TextPosition }[] = [
    ...[...draft.steps].map(([step, locate]) => ({ id: step.id, at: locate(['id']) })),
    ...[...draft.checks].map(([check, locate]) => ({ id: check.id, at: locate(['id']) })),
    ...spots(draft.runbook.audiences, draft.audiences),
    ...spots(draft.runbook.injects, draft.injects),
    ...spots(draft.runbook.symptoms, draft.symptoms),
  ];
  return repeated(all, 'id');
}

export function checkUniqueGapIds(draft: RunbookDraft): LintFinding[] {
  return repeated(spots(draft.runbook.findings, draft.findings), 'id');
}

/** A renamed step must map to an existing step. Steps inside a call are checked when an answers file refers to them. */
export function* checkFormerIds({ runbook, former, broken }: RunbookDraft): Iterable<LintFinding> {
  const known = new Set(['*', ...runbook.steps.map(({ id }) => id), ...broken]);
  for (const [old, path] of Object.entries(runbook.former?.renamed ?? {})) {
    const [first = ''] = path.split('/');
    const at = former(['renamed', old]);
    if (!known.has(first))
      yield errorAt(at, 'unknown-step', `Unknown step: ${first}.`, 'Specify a step defined in this file.');
    else if (old.endsWith('*') !== path.endsWith('*'))
      yield errorAt(at, 'former-ids', `Only one of ${old} and ${path} ends with *.`, 'Use * in both or in neither.');
  }
}

function spots(items: readonly { id: string }[], places: readonly FieldLocator[]): { id: string; at: TextPosition }[] {
  return items.map(({ id }, index) => ({ id, at: places[index]?.(['id']) ?? { line: 1, column: 1 } }));
}

export function repeated(all: readonly { id: string; at: TextPosition }[], what: string): LintFinding[] {
  const first = new Map<string, TextPosition>();
  return [...all]
    .sort((a, b) => a.at.line - b.at.line || a.at.column - b.at.column)
    .flatMap(({ id, at }) => {
      const earlier = first.get(id);
      if (earlier === undefined) first.set(id, at);
      return earlier === undefined
        ? []
        : [
            errorAt(
              at,
              `duplicate-${what}`,
              `The ${what} ${id} is already used on ${lineMark(earlier.line)}.`,
              `Choose a different ${what}. Each ${what} must be unique within the file.`,
            ),
          ];
    });
}

/**
 * Parameters, captures and decisions share one template namespace. Branches may capture the same name if the types
 * match.
 */
export function checkUniqueNames(draft: RunbookDraft): LintFinding[] {
  const meanings = new Map<string, { meaning: string; line: number }>();
  const findings: LintFinding[] = [];
  const take = (name: string, meaning: string, at: TextPosition): void => {
    const earlier = meanings.get(name);
    if (earlier === undefined) meanings.set(name, { meaning, line: at.line });
    else if (earlier.meaning !== meaning || !meaning.startsWith('a capture')) {
      findings.push(
        errorAt(
          at,
          'duplicate-name',
          `${name} is ${meaning} here, but ${earlier.meaning} on ${lineMark(earlier.line)}.`,
          'Choose another name.',
        ),
      );
    }
  };
  for (const name of Object.keys(draft.runbook.front.params ?? {}))
    take(name, 'a parameter', draft.front(['params', name], 'key'));
  for (const name of Object.keys(draft.runbook.front.secrets ?? {}))
    take(name, 'a secret', draft.front(['secrets', name], 'key'));
  for (const [step, locate] of draft.steps) {
    if (step.block.kind === 'decide') take(step.block.as, 'a decision', locate(['as']));
    for (const [name, { type }] of Object.entries(step.block.capture ?? {}))
      take(name, `a capture of type ${type}`, locate(['capture', name], 'key'));
  }
  return findings;
}
