/** What a YAML text may hold, judged before a parser sees it: by size, nesting and its longest value. */
import { Lexer } from 'yaml';
import { DEPTH_LIMITS, SIZE_LIMITS } from '../../../contract/limits.ts';

/** What keeps a block from being parsed at all: its offset and the rule that it breaks. */
export interface BlockFault {
  rule: string;
  offset: number;
  message: string;
  fix: string;
}

/**
 * Judges the size, the nesting and the longest scalar of a block by its tokens alone, in one pass without recursion.
 * @param largest bytes of the whole text
 */
export function checkBlockLimits(text: string, largest: number = SIZE_LIMITS.block): BlockFault | null {
  const size = Buffer.byteLength(text);
  if (size > largest)
    return {
      rule: 'limit-block',
      offset: 0,
      message: `The block has ${size} bytes; a block has at most ${largest}.`,
      fix: 'Split it, or move long texts into separate files.',
    };
  const compact = /^[ \t]*(?:[-?:][ \t]+){33}/mu.exec(text);
  if (compact !== null) return depthFault(compact.index);
  // Most blocks are too small to break either limit, whatever their tokens are.
  const opened = text.match(/[[{]/gu)?.length ?? 0;
  return opened <= DEPTH_LIMITS.written && size <= SIZE_LIMITS.value ? null : scanTokens(text);
}

function scanTokens(text: string): BlockFault | null {
  let offset = 0;
  let open = 0;
  for (const token of new Lexer().lex(text)) {
    if (token === '[' || token === '{') open += 1;
    else if (token === ']' || token === '}') open -= 1;
    if (open > DEPTH_LIMITS.written) return depthFault(offset);
    if (token.length > SIZE_LIMITS.value / 3 && Buffer.byteLength(token) > SIZE_LIMITS.value) {
      return {
        rule: 'limit-scalar',
        offset,
        message: `A value has ${Buffer.byteLength(token)} bytes; a value has at most ${SIZE_LIMITS.value}.`,
        fix: 'Move it into a separate file.',
      };
    }
    // The lexer's three marks (document, flow end, scalar) take no room in the text.
    if (token !== '\u0002' && token !== '\u0018' && token !== '\u001f') offset += token.length;
  }
  return null;
}

export function depthFault(offset: number): BlockFault {
  return {
    rule: 'limit-depth',
    offset,
    message: `This YAML is nested more than ${DEPTH_LIMITS.written} levels deep.`,
    fix: 'Make it simpler: use fewer levels.',
  };
}
