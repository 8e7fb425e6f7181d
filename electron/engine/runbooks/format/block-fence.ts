/**
 * Determines the block type of a code fence. The canonical form is ```` ```yaml step ````. Unambiguous variants from
 * wikis and converters are also accepted: `{.yaml .step}` (Pandoc), `yaml-step`, `YAML Step`, and `yaml` with the type
 * on the next line.
 */
import { type BlockType, BLOCKS } from '../../../contract/runbook.ts';

const WORDS = Object.keys(BLOCKS);
const LANGUAGE = /^ya?ml$/u;

export function isBlockType(word: string): word is BlockType {
  return WORDS.includes(word);
}

/** Returns the block type if the info string consists of exactly a language and a type, or null otherwise. */
export function parseBlockType(info: string): BlockType | null {
  const [first = '', second = '', ...rest] = partsOf(info);
  if (rest.length > 0) return null;
  if (LANGUAGE.test(first) && isBlockType(second)) return second;
  if (LANGUAGE.test(second) && isBlockType(first)) return first;
  const joined = first.replace(/^ya?ml/u, '');
  return second === '' && joined !== first && isBlockType(joined) ? joined : null;
}

function partsOf(text: string): string[] {
  return text
    .toLowerCase()
    .split(/(?!(?<=former)-ids)[^\p{L}\p{N}]+/u)
    .filter((part) => part !== '');
}

export interface FenceText {
  info: string;
  text: string;
  contentLine: number;
}

/** Returns the fence with its info string in canonical form, if the block type is unambiguous. */
export function normalizeFence<F extends FenceText>(fence: F): F {
  const word = parseBlockType(fence.info);
  if (word !== null) return { ...fence, info: `yaml ${word}` };
  const [first = '', ...rest] = fence.text.split('\n');
  // Accept "yaml" and "step" on separate lines. This is unambiguous because such a first line would be invalid YAML.
  const below =
    !/[`~]/u.test(first) && (fence.info === '' || LANGUAGE.test(fence.info.toLowerCase()))
      ? parseBlockType(`${fence.info === '' ? '' : 'yaml '}${first}`)
      : null;
  return below === null
    ? fence
    : { ...fence, info: `yaml ${below}`, text: rest.join('\n'), contentLine: fence.contentLine + 1 };
}

/**
 * Matches a malformed fence, where a word processor replaced the backticks or excess indentation turned it into text.
 */
const ALMOST_FENCE = new RegExp(
  String.raw`^[\s>]*(?:[-*+]\s+|\d+[.)]\s+)?(?:\\?[\x60~´‘’'"“”]){2,}\s*(\W{0,3}ya?ml\W{1,4}(?:${WORDS.join('|')})\b)`,
  'iu',
);

/** Returns the block type that a line of plain text appears to open, or null. */
export function guessBlockType(line: string): BlockType | null {
  const info = ALMOST_FENCE.exec(line)?.[1];
  return info === undefined ? null : parseBlockType(info);
}
