/** Decodes the QR codes in a photo or scan of a share sheet with `zbarimg`. */
import { openSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { isFile, readAt, withFile } from '../../base/files/file-access.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { withHomebrew } from '../../base/tool/environment.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { runBlocking } from '../../base/tool/run-blocking.ts';

const TIMEOUT_MS = 60_000;
const NO_CODE_FOUND = 4;

/** Image signatures, matched against the first bytes decoded as latin1. */
const PICTURE =
  /^(?:\x89PNG\r\n|\xff\xd8\xff[\xdb\xe0-\xef\xfe]|II\*\0|MM\0\*|RIFF.{4}WEBP|.{4}ftyp(?:hei[cx]|mif1))/su;
const NOT_READ: readonly (readonly [start: RegExp, what: string, hint: string])[] = [
  [/^%PDF-/u, 'a PDF', 'Scan the sheet as JPEG or PNG, or convert the PDF with "pdftoppm -png".'],
  [/^<!doctype html>/iu, 'an HTML file', 'Print it, then provide a photo or scan of the printout, or type its lines.'],
];

function startOf(path: string): string {
  return (
    attempt(() => (isFile(path) ? withFile(openSync(path, 'r'), (file) => readAt(file, 0, 16)) : null))?.toString(
      'latin1',
    ) ?? ''
  );
}

export const isPictureFile = (path: string): boolean => PICTURE.test(startOf(path));

/**
 * @returns the decoded text with one line per QR code, or null if the file is not an image
 * @throws EngineError `not-found` if zbarimg is missing, or `refused` if no code is readable or the file is PDF or HTML
 */
export function readPicture(path: string): Buffer | null {
  const start = startOf(path);
  const name = basename(path);
  const [, what, hint] = NOT_READ.find(([pattern]) => pattern.test(start)) ?? [];
  if (hint !== undefined)
    throw new EngineError('refused', `${name} is ${what ?? ''}, not an image of a share sheet.`, { hint });
  if (!PICTURE.test(start)) return null;
  // zbarimg loads the image with ImageMagick, which must not cache the pixels in a temporary file.
  const env = { PATH: withHomebrew(process.env['PATH'] ?? ''), MAGICK_DISK_LIMIT: '0' };
  const program = findProgramPath('zbarimg', env);
  if (program === null)
    throw new EngineError(
      'not-found',
      `zbarimg is required to read the image ${name} but is not installed on this laptop.`,
      {
        hint: 'Install the zbar-tools package (Homebrew: zbar), or type the lines from the sheet.',
      },
    );
  // If zbarimg was built with D-Bus, it broadcasts decoded data on the system bus by default.
  const hasBus = runBlocking([program, '--help'], { env, timeoutMs: TIMEOUT_MS, keepsOutput: true }).stdout.includes(
    '--nodbus',
  );
  const { status, stdout } = runBlocking(
    [program, '--quiet', '--raw', ...(hasBus ? ['--nodbus'] : []), '-Sdisable', '-Sqrcode.enable', resolve(path)],
    { env, timeoutMs: TIMEOUT_MS, keepsOutput: true },
  );
  if (stdout.trim() !== '') return Buffer.from(stdout);
  if (status === NO_CODE_FOUND)
    throw new EngineError('refused', `No readable QR code found in ${name}.`, {
      hint: 'Retake the photo from directly above, closer and in even light, or type the lines from the sheet.',
    });
  throw new EngineError('refused', `Cannot open image ${name}: it is corrupt or too large.`, {
    hint: 'Save it as a JPEG or PNG of at most 16 megapixels, or type the lines from the sheet.',
  });
}
