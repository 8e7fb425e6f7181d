/** Handles the `ShellBridge` calls that need a window. Renderer input is untrusted and is always validated. */
import { writeFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { BrowserWindow, dialog, ipcMain, type IpcMainInvokeEvent, type Session } from 'electron';
import { OpenFileRequest, SaveFileRequest, SavePageRequest, type ChosenPath } from '../contract/bridge.ts';
import { suggestPathInMemory } from '../engine/base/platform/path-in-memory.ts';
import { printToFile } from './windows.ts';

const PDF = { name: 'PDF, for printing', extensions: ['pdf'] };
const HTML = { name: 'HTML, with the signature', extensions: ['html'] };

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

async function savePage(window: BrowserWindow, page: SavePageRequest, session: Session): Promise<ChosenPath> {
  const { html, name, is_secret: isSecret = false } = page;
  const kinds = isSecret ? [PDF] : [PDF, HTML];
  const path = await showSaveDialog(window, { title: 'Save page', name, kinds }, isSecret);
  if (path === null) return null;
  if (!isSecret && /\.html?$/iu.test(path)) await writeFile(path, html, { flush: true });
  else await printToFile(html, path, session, isSecret);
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
    'save-page',
    (given) => SavePageRequest.parse(given),
    (window, page) => savePage(window, page, session),
  );
}
