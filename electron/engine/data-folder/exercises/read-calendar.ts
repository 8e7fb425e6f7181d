import type { ExerciseCalendar } from '../../../contract/exercises.ts';
import type { DataFolderReader } from '../open/read-data-folder.ts';
import { createExerciseCalendar } from './calendar.ts';

export function readCalendar(folder: DataFolderReader, now: number): ExerciseCalendar {
  return createExerciseCalendar(folder.library.inUse.runbooks(), folder.runs.summaries(), now, folder.escrow().view);
}
