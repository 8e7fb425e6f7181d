/** Asks before a window with unsaved changes is closed. */
import { type BrowserWindow, dialog } from 'electron';

const QUESTION = {
  type: 'warning' as const,
  message: 'Close without saving?',
  detail: 'The work on this page will be lost.',
  buttons: ['Stay', 'Discard'],
  defaultId: 0,
  cancelId: 0,
};

/** @param isQuitting Nothing can be saved once the engine has been told to stop. */
export function guardUnsavedChanges(window: BrowserWindow, isQuitting: () => boolean): void {
  let isUnsaved = false;
  window.webContents.ipc.on('set-unsaved', (_event, given: unknown) => {
    isUnsaved = given === true;
  });
  window.webContents.on('did-navigate', () => {
    isUnsaved = false;
  });
  window.on('close', (event) => {
    if (!isUnsaved || isQuitting()) return;
    const isKept = dialog.showMessageBoxSync(window, QUESTION) === QUESTION.cancelId;
    if (isKept) event.preventDefault();
  });
}
