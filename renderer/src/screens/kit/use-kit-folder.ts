import type { KitDialog } from '../../app/route.ts';
import { type Action, useAction, useEngine } from '../../engine-context.ts';
import { KIT } from './texts.ts';

/** Prompts for the folder of a kit to import. */
export function useKitFolder(onChosen: (dialog: KitDialog) => void): Action<[]> {
  const { dialogs } = useEngine();
  return useAction(async () => {
    const folder = await dialogs.chooseOpen(KIT.chooseFolder);
    if (folder !== null) onChosen({ kind: 'import', folder });
  });
}
