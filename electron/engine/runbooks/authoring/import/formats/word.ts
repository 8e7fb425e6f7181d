/** Converts a Word file to HTML. Nothing that the file links to is read. */
import mammoth from 'mammoth';
import { fromBufferPromise } from 'yauzl';
import { EngineError } from '../../../../../contract/errors.ts';
import { formatSizeLimit, SIZE_LIMITS } from '../../../../../contract/limits.ts';
import { isRecord } from '../../../../base/files/plain-data.ts';

const MAIN_PART = 'word/document.xml';
const MAX_PARTS = 2_000;
const MONOSPACE = /mono|courier|consol|menlo|monaco|code/iu;
const CODE_STYLE = /code|preformatted|verbatim|command|terminal/iu;
const STYLE_MAP = [
  "p[style-name='Code'] => pre:separator('\\n')",
  "r[style-name='Code'] => code",
  'p.Title => h1:fresh',
];

const refuse = (message: string, hint: string): EngineError => new EngineError('refused', message, { hint });

/** mammoth unpacks the parts in memory. yauzl stops a part that is larger than it says. */
async function checkParts(bytes: Buffer, name: string): Promise<void> {
  const zip = await fromBufferPromise(bytes);
  const names: string[] = [];
  let size = 0;
  for await (const entry of zip.eachEntry()) {
    names.push(entry.fileName);
    const isRead = !entry.fileName.startsWith('word/media/');
    if (isRead) size += entry.uncompressedSize;
    if (size > SIZE_LIMITS.document || names.length > MAX_PARTS)
      throw refuse(
        `${name} is too large: its text exceeds ${formatSizeLimit(SIZE_LIMITS.document)}.`,
        'Copy the procedures into a new file.',
      );
    if (isRead) await (await zip.openReadStreamPromise(entry)).forEach(() => {});
  }
  if (!names.includes(MAIN_PART))
    throw refuse(`${name} is an archive, but not a Word file.`, 'Save the document as .docx, or paste its text.');
}

const childrenOf = (element: Record<string, unknown>): Record<string, unknown>[] =>
  Array.isArray(element['children']) ? element['children'].filter(isRecord) : [];

/** Word marks code only by its font or by the name of a style. */
function markCode(element: Record<string, unknown>): Record<string, unknown> {
  const children = childrenOf(element).map(markCode);
  const runs = children.filter(({ type }) => type === 'run');
  const isAllCode =
    element['type'] === 'paragraph' && runs.length > 0 && runs.every((run) => run['styleName'] === 'Code');
  const isCode = isAllCode || MONOSPACE.test(String(element['font'])) || CODE_STYLE.test(String(element['styleName']));
  return {
    ...element,
    ...('children' in element && { children }),
    ...(isCode && { styleName: 'Code', styleId: null }),
  };
}

/** @throws EngineError `refused` */
export async function wordToHtml(buffer: Buffer, name: string): Promise<string> {
  try {
    await checkParts(buffer, name);
    const { value } = await mammoth.convertToHtml(
      { buffer },
      {
        styleMap: STYLE_MAP,
        includeEmbeddedStyleMap: false,
        externalFileAccess: false,
        transformDocument: markCode,
        convertImage: mammoth.images.imgElement(() => Promise.resolve({ src: 'data:' })),
      },
    );
    return value;
  } catch (thrown) {
    if (thrown instanceof EngineError) throw thrown;
    throw refuse(
      `${name} is corrupt, and cannot be read as a Word file.`,
      'Open it in Word, and save it again as .docx.',
    );
  }
}
