/** Starts the viewer: a separate Electron process that has no engine, and can only reach a site's proxy. */
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { SCREENSHOT_LIMITS, VIEWER_ANSWER, type ViewerRequest } from '../../../contract/rebuilt-site.ts';
import { toSentence } from '../../../contract/wording.ts';
import { lastWords } from '../../base/tool/last-words.ts';
import { type Session, startSession } from '../../base/tool/start-session.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import {
  findWindowContext,
  findWindowProblem,
  findWindowProgram,
  hasDisplay,
  listWindowArguments,
} from '../../data-folder/installation/find-window.ts';
import type { DataFolderOptions } from '../../data-folder/open/folder-options.ts';

/** The viewer gets what a desktop program needs, but no credentials or proxy settings. */
const DESKTOP_VARIABLE =
  /^(?:PATH|HOME|USER|LANG|LANGUAGE|TZ|TMPDIR|DISPLAY|WAYLAND_DISPLAY|XAUTHORITY|XMODIFIERS|DBUS_SESSION_BUS_ADDRESS|(?:LC|XDG|GDK)_\w+)$/u;
const ANSWER = new RegExp(`^${VIEWER_ANSWER}(.*)\n`, 'mu');

export interface Viewer {
  /** The screenshot, or nothing once the window is shown. Rejects with an EngineError if the viewer fails. */
  answer: Promise<Buffer>;
  /** Never rejects. */
  ended: Promise<unknown>;
  focus(): void;
  close(): void;
}

function requireElectron({ env, electronCommand }: DataFolderOptions): readonly string[] {
  if (electronCommand !== undefined) return electronCommand;
  if (!hasDisplay(env)) throw new EngineError('not-found', 'No display is available.');
  const context = findWindowContext(env);
  const program = findWindowProgram(context);
  const problem = findWindowProblem(context);
  if (program === null || problem !== null)
    throw new EngineError('not-found', problem ?? 'The desktop window is not installed.');
  return [program];
}

/** @throws EngineError `not-found` without a display or Electron */
export function startViewer(options: DataFolderOptions, request: ViewerRequest): Viewer {
  const [program = '', ...switches] = requireElectron(options);
  const profile = createTemporaryFolder(join(options.dataDir, 'scratch'));
  const args = [...listWindowArguments(findWindowContext(options.env), profile), ...switches];
  const variables = Object.entries(options.env).filter(([name]) => DESKTOP_VARIABLE.test(name));
  const env = Object.fromEntries(variables.map(([name, value = '']) => [name, value]));
  // Chromium's log would hide the cause of a failure.
  const session = startSession(program, [...args, '--log-level=3', '--view-site'], env);
  session.write(`${JSON.stringify(request)}\n`);
  const timer = setTimeout(() => session.stop(), SCREENSHOT_LIMITS.timeoutMs);
  return {
    answer: readAnswer(session).finally(() => clearTimeout(timer)),
    // A profile that cannot be removed holds no data of the site, and the next start removes it.
    ended: removeAfter(profile, () => session.ended.finally(() => session.stop())).catch(() => null),
    focus: () => session.write('\n'),
    close: () => session.stop(),
  };
}

async function readAnswer(session: Session): Promise<Buffer> {
  let text = '';
  while (text.length < 2 * SCREENSHOT_LIMITS.bytes) {
    const chunk = await session.output.next();
    if (chunk.done === true) break;
    text += Buffer.from(chunk.value).toString('latin1');
    const answer = ANSWER.exec(text)?.[1];
    if (answer !== undefined) return Buffer.from(answer, 'base64');
  }
  session.stop();
  const { stderr } = await session.ended;
  throw new EngineError('not-found', toSentence(`The viewer failed: ${lastWords(stderr)}`));
}
