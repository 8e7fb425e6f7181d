/** How every format of an import refuses nesting that it does not follow. */
import { EngineError } from '../../../contract/errors.ts';

export function tooDeepToImport(why = 'It is nested too deeply.'): EngineError {
  return new EngineError('refused', `This file cannot be imported. ${why}`, {
    hint: 'Make it simpler: use fewer levels. Or copy its text into a new file, and import that.',
  });
}
