/** What the front matter promises must hold by itself: its own values fit their types, and nothing that it hands to tools is refused later. */
import type { LintFinding } from '../../../../contract/runbook.ts';
import { canInjectCode } from '../../../base/tool/environment.ts';
import type { RunbookDraft } from '../draft.ts';
import { errorAt } from '../../../base/files/lint-finding.ts';
import { paramValueProblem } from '../params.ts';

/** Files and folders are looked for when a run starts; every other literal value is judged here as it is judged there. */
export function* checkFrontValues(draft: RunbookDraft): Iterable<LintFinding> {
  for (const [name, param] of Object.entries(draft.runbook.front.params ?? {}))
    for (const field of ['default', 'rehearsal', 'tabletop'] as const) {
      const value = param[field];
      const problem = value === undefined ? null : paramValueProblem(param, String(value));
      if (problem !== null)
        yield errorAt(
          draft.front(['params', name, field]),
          'param-value',
          `The ${field} of the parameter ${name} is invalid: ${problem}.`,
          'Correct the value, or the type of the parameter.',
        );
    }
}

/** A run would refuse them at its start. */
export function* checkEnvironment(draft: RunbookDraft): Iterable<LintFinding> {
  for (const [index, name] of (draft.runbook.front.env_pass ?? []).entries())
    if (canInjectCode(name))
      yield errorAt(
        draft.front(['env_pass', index]),
        'dangerous-env',
        `The variable ${name} must not be passed to tools: it can make them run other code.`,
        'Remove it from the field env_pass.',
      );
}
