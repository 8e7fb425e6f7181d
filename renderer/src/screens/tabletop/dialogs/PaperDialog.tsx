import type { ExercisePaper } from '../../../../../electron/contract/tabletop/handouts.ts';
import { useQuery } from '../../../engine-context.ts';
import { PrintPreviewDialog } from '../../keys/dialogs/SheetDialog.tsx';
import type { TabletopDialogProps } from '../use-exercise.ts';
import { PAPER_TITLES } from './texts.ts';

export function ExercisePaperDialog({ table, paper, onClose }: TabletopDialogProps & { paper: ExercisePaper }) {
  const { id } = table.view;
  const { result, error } = useQuery('tabletop.paper', { run: id, paper });
  return (
    <PrintPreviewDialog
      title={PAPER_TITLES[paper]}
      html={result?.html ?? null}
      error={error}
      name={`${paper}-${id}`}
      onClose={onClose}
    />
  );
}
