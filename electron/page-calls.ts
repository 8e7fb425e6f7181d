/** Handles the `ShellBridge` calls that need a window. Renderer input is untrusted and is always validated. */
import { basename } from 'node:path';
import { BrowserWindow, dialog, ipcMain, type IpcMainInvokeEvent, type Session } from 'electron';
import { OpenFileRequest, SaveFileRequest, PrintPdfRequest, type ChosenPath } from './contract/bridge.ts';
import { suggestPathInMemory } from './engine/base/platform/path-in-memory.ts';
import { printToFile } from './windows.ts';

type Kinds = SaveFileRequest['kinds'];

async function showSaveDialog(window: BrowserWindow, question: SaveFileRequest, isSecret = false): Promise<ChosenPath> {
  const name = basename(question.name);
  const answer = await dialog.showSaveDialog(window, {
    title: question.title,
    defaultPath: isSecret ? suggestPathInMemory(name) : name,
    filters: question.kinds,
  });
  return answer.canceled || !answer.filePath ? null : answer.filePath;
}

async function showOpenDialog(window: BrowserWindow, question: OpenFileRequest): Promise<ChosenPath> {
  const answer = await dialog.showOpenDialog(window, {
    title: question.title,
    filters: question.kinds,
    properties: [question.folder === true ? 'openDirectory' : 'openFile'],
  });
  return answer.canceled ? null : (answer.filePaths[0] ?? null);
}

async function print(window: BrowserWindow, document: PrintPdfRequest, session: Session): Promise<ChosenPath> {
  const kinds: Kinds = [{ name: 'PDF', extensions: ['pdf'] }];
  const path = await showSaveDialog(window, { title: 'Save as PDF', name: document.name, kinds }, document.is_secret);
  if (path !== null) await printToFile(document.html, path, session, document.is_secret);
  return path;
}

/** @param isOurs returns true if a call is from the console's own page; all other calls are rejected */
export function servePageCalls(isOurs: (event: IpcMainInvokeEvent) => boolean, session: Session): void {
  const serve = <Q>(
    channel: string,
    parse: (given: unknown) => Q,
    work: (window: BrowserWindow, question: Q) => Promise<ChosenPath>,
  ): void => {
    ipcMain.handle(channel, async (event, given: unknown) => {
      const window = BrowserWindow.fromWebContents(event.sender);
      if (window === null || !isOurs(event)) throw new Error('This page is not allowed to make this request.');
      return work(window, parse(given));
    });
  };
  serve('choose-open', (given) => OpenFileRequest.parse(given), showOpenDialog);
  serve('choose-save', (given) => SaveFileRequest.parse(given), showSaveDialog);
  serve(
    'print-pdf',
    (given) => PrintPdfRequest.parse(given),
    (window, document) => print(window, document, session),
  );
}
