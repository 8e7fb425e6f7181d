/** Reports missing and invalid parameters all at once, so one corrected command is enough. */
import { EngineError } from '../../../contract/errors.ts';
import type { ParamQuestion } from '../../../contract/run-methods.ts';

export function formatParamOptions(questions: readonly ParamQuestion[]): string {
  return questions.map(({ name }) => `--param ${name}=VALUE`).join(' ');
}

/** @throws EngineError `usage` if any parameter has a problem */
export function requireValidParams(questions: readonly ParamQuestion[]): void {
  const invalid = questions.filter(({ problem }) => problem !== null);
  const [first] = invalid;
  if (first === undefined) return;
  if (invalid.length === 1)
    throw new EngineError('usage', `Invalid value for parameter ${first.name}: ${first.problem ?? ''}.`, {
      hint: `Set it with ${formatParamOptions(invalid)} (${first.prompt}).`,
    });
  const problems = invalid.map(({ name, problem }) => `${name} (${problem ?? ''})`);
  throw new EngineError('usage', `${invalid.length} parameters are missing or invalid: ${problems.join(', ')}.`, {
    hint: `Set them with ${formatParamOptions(invalid)}.`,
  });
}
