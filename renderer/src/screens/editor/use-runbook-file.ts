/** Tracks the file that a runbook is saved to. The first save prompts for a path. */
import { useState } from 'react';
import type { OpenedText } from '../../../../electron/contract/authoring.ts';
import { useEngine } from '../../engine-context.ts';
import { EDITOR } from './texts.ts';

export function useRunbookFile(opened: OpenedText | null) {
  const { client, dialogs } = useEngine();
  const [file, setFile] = useState(opened?.file == null ? null : { ...opened.file, text: opened.text });
  /** Returns the saved path, or null if the user cancelled. */
  const save = async (text: string, id: string | null, asksWhere = false): Promise<string | null> => {
    const path = file === null || asksWhere ? await dialogs.chooseSave(EDITOR.chooseFile(id)) : file.path;
    if (path === null || (path === file?.path && text === file.text)) return path;
    const replaces = path === file?.path ? file.sha256 : null;
    setFile({ ...(await client.call('runbook.save', { path, text, replaces })), text });
    return path;
  };
  return { file, save };
}
