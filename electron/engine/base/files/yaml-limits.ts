/** Enforces limits on size, nesting depth and value length before YAML is parsed. */
import { Lexer } from 'yaml';
import { DEPTH_LIMITS, SIZE_LIMITS } from '../../../contract/limits.ts';

/** A limit violation that prevents a block from being parsed. */
export interface BlockFault {
  rule: string;
  offset: number;
  message: string;
  fix: string;
}

/**
 * Checks a block's size, nesting depth and longest scalar in a single non-recursive pass over its tokens.
 * @param largest maximum size of the text in bytes
 */
export function checkBlockLimits(text: string, largest: number = SIZE_LIMITS.block): BlockFault | null {
  const size = Buffer.byteLength(text);
  if (size > largest)
    return {
      rule: 'limit-block',
      offset: 0,
      message: `The block is too large: ${size} bytes (limit ${largest}).`,
      fix: 'Split the block, or move long values to separate files.',
    };
  const compact = /^[ \t]*(?:[-?:][ \t]+){33}/mu.exec(text);
  if (compact !== null) return depthFault(compact.index);
  // Most blocks are too small to exceed either limit, so the token scan can be skipped.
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
        message: `A value is too large: ${Buffer.byteLength(token)} bytes (limit ${SIZE_LIMITS.value}).`,
        fix: 'Move the value to a separate file.',
      };
    }
    // The lexer's three marker tokens (document, flow end, scalar) do not appear in the source text.
    if (token !== '\u0002' && token !== '\u0018' && token !== '\u001f') offset += token.length;
  }
  return null;
}

export function depthFault(offset: number): BlockFault {
  return {
    rule: 'limit-depth',
    offset,
    message: `The YAML is nested more than ${DEPTH_LIMITS.written} levels deep.`,
    fix: 'Reduce the nesting.',
  };
}
