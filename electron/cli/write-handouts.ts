/**
 * Writes the facilitator guide and the participant handout, either for a run or for a scenario ahead of the exercise.
 */
import { EngineError } from '../contract/errors.ts';
import { ExercisePaper } from '../contract/tabletop/handouts.ts';
import { exercisePaper, type PaperSource } from '../engine/recovery/tabletop/exercise-handouts.ts';
import { writeReport } from '../engine/reports/run-report/write-report.ts';
import type { Session } from './session.ts';

export const SHEET_OPTION = [
  '--sheet <file>',
  'HTML file for the facilitator, with expected actions and notes',
] as const;
export const HANDOUT_OPTION = [
  '--handout <file>',
  'HTML file for the participants, with a card for each inject',
] as const;
export type PaperFiles = Partial<Record<ExercisePaper, string>>;

/** Returns the absolute paths of the files written. */
export async function writePapers(
  { terminal, path, exportPaper }: Session,
  named: PaperFiles,
  source: PaperSource,
): Promise<PaperFiles> {
  const files = ExercisePaper.options.flatMap((paper) => {
    const file = named[paper];
    return file === undefined ? [] : [[paper, path(file)] as const];
  });
  if (files.length === 0 || files[0]?.[1] === files[1]?.[1])
    throw new EngineError('usage', 'Each document requires a separate output file.', {
      hint: 'Add --sheet FILE, --handout FILE, or both.',
    });
  for (const [paper, file] of files) {
    writeReport(file, await exportPaper(exercisePaper(paper, source)));
    terminal.line(`Wrote ${file}`);
  }
  return Object.fromEntries(files);
}
