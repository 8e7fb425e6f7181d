/** IPC handlers of the editor. Its parsers would slow down every start, so they are loaded when it opens. */
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import type { Handlers } from './serve-page.ts';

export function editorHandlers(folder: DataFolder, changed: () => void) {
  return {
    'editor.open': async (source) => {
      const { openDraft } = await import('../features/editor/open-draft.ts');
      return openDraft(folder, source);
    },
    'editor.review': async ({ draft }) => {
      const { reviewDraft } = await import('../features/editor/save-draft.ts');
      return reviewDraft(folder, draft);
    },
    'editor.save': async ({ draft, by }) => {
      const { saveDraft } = await import('../features/editor/save-draft.ts');
      return saveDraft(folder, draft, by).finally(changed);
    },
  } satisfies Partial<Handlers>;
}
