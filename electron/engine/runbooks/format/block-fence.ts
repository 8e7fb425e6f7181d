/**
 * Which block a fence opens. Written ```` ```yaml step ````; wikis and converters write the same in their own way, and where their
 * meaning is certain it is taken: `{.yaml .step}` (Pandoc), `yaml-step`, `YAML Step`, `yaml` with the word on the line below it.
 */
import { type BlockType, BLOCKS } from '../../../contract/runbook.ts';

const WORDS = Object.keys(BLOCKS);
const LANGUAGE = /^ya?ml$/u;

export function isBlockType(word: string): word is BlockType {
  return WORDS.includes(word);
}

/** The block word of an info string, when it says a language and a word and nothing else; null otherwise. */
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

/** The same fence with its info string as the format spells it, wherever the meaning is certain. */
export function normalizeFence<F extends FenceText>(fence: F): F {
  const word = parseBlockType(fence.info);
  if (word !== null) return { ...fence, info: `yaml ${word}` };
  const [first = '', ...rest] = fence.text.split('\n');
  // "yaml" and "step" on two lines: as YAML such a first line would be an error.
  const below =
    !/[`~]/u.test(first) && (fence.info === '' || LANGUAGE.test(fence.info.toLowerCase()))
      ? parseBlockType(`${fence.info === '' ? '' : 'yaml '}${first}`)
      : null;
  return below === null
    ? fence
    : { ...fence, info: `yaml ${below}`, text: rest.join('\n'), contentLine: fence.contentLine + 1 };
}

/** What stands where a fence should: its marks were rewritten by a word processor, or it is indented so far that it is text. */
const ALMOST_FENCE = new RegExp(
  String.raw`^[\s>]*(?:[-*+]\s+|\d+[.)]\s+)?(?:\\?[\x60~´‘’'"“”]){2,}\s*(\W{0,3}ya?ml\W{1,4}(?:${WORDS.join('|')})\b)`,
  'iu',
);

/** The block word that a line of plain text seems to open; null for any other line. */
export function guessBlockType(line: string): BlockType | null {
  const info = ALMOST_FENCE.exec(line)?.[1];
  return info === undefined ? null : parseBlockType(info);
}
