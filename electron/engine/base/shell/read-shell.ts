/** Extracts the commands from a shell script in source order, without executing anything. */
import { type Command, forEachChild, parse, type Redirection, type SyntaxNode, type Word, type WordPart } from 'unbash';
import { attempt } from '../platform/attempt.ts';

export interface ShellCommand {
  /** The argv with quotes removed, including any leading variable assignments. */
  words: string[];
  /** The file that the command or its pipeline redirects to with `>`. */
  output: string | null;
  /** All files that it, its pipeline or an enclosing block redirects from or to. */
  files?: { path: string; isWritten: boolean }[];
  /** The text that the command or its pipeline reads from a here-document or `echo`. */
  input: string | null;
  /**
   * `nested` is inside `$( )` or a here-document that a shell may execute later. `guessed` is in text that is not valid
   * shell.
   */
  found: 'written' | 'nested' | 'guessed';
}

/** Returns the replacement for `$NAME`, `$(command)` or a glob within a word. */
export type Expand = (part: WordPart) => string;
type Surroundings = Omit<ShellCommand, 'words'> & { expand: Expand };

/**
 * Yields commands lazily, so what the caller learns from one command can affect the next. Invalid shell syntax is never
 * skipped: every fragment that could be a command is yielded as `guessed`.
 */
export function* readShell(script: string, expand: Expand = ({ text }) => text): Generator<ShellCommand> {
  const tree = attempt(() => parse(script));
  if (tree === null) yield* guessCommands(script);
  else yield* commandsIn(tree, script, { expand, output: null, input: null, found: 'written' });
}

function* commandsIn(node: SyntaxNode, script: string, outer: Surroundings): Generator<ShellCommand> {
  let around = outer;
  if (node.type === 'Script' && (node.errors ?? []).length > 0) {
    around = { ...outer, found: 'guessed' };
    yield* guessCommands(node.source ?? script.slice(node.pos, node.end));
  }
  if (node.type === 'HereDocBody')
    for (const command of guessCommands(node.text)) yield { ...command, found: 'nested' };
  if (/^(?:CommandExpansion|ArithmeticCommandExpansion|ProcessSubstitution)$/u.test(node.type))
    around = { ...outer, output: null, input: null, found: outer.found === 'written' ? 'nested' : outer.found };
  if (node.type === 'Pipeline' || node.type === 'Command' || node.type === 'Redirected')
    around = withRedirections(node.type === 'Pipeline' ? node.commands : [node], outer);
  if (node.type === 'Command') {
    const { expand, ...facts } = around;
    yield { ...facts, words: wordsOf(node, expand) };
  }
  const children: SyntaxNode[] = [];
  forEachChild(node, (child) => void children.push(child));
  for (const child of children) yield* commandsIn(child, script, around);
}

function withRedirections(pipe: readonly SyntaxNode[], outer: Surroundings): Surroundings {
  const around = { ...outer };
  const [first] = pipe;
  if (pipe.length > 1 && first?.type === 'Command' && /^(?:echo|printf)$/u.test(first.name?.value ?? ''))
    around.input = first.args.map((word) => expandWord(word, outer.expand)).join('\n');
  for (const one of pipe.flatMap((node): readonly Redirection[] => ('redirects' in node ? node.redirects : []))) {
    if (one.type === 'Redirect' && one.target !== undefined && !one.operator.endsWith('&')) {
      const file = { path: expandWord(one.target, outer.expand), isWritten: one.operator !== '<' };
      around.files = [...(around.files ?? []), file];
    }
    if (one.type === 'HereDoc') around.input = one.body.text;
    else if (one.target === undefined) continue;
    else if (one.type === 'HereString') around.input = expandWord(one.target, outer.expand);
    else if (
      /^&?>[>|]?$/u.test(one.operator) &&
      (one.descriptor?.type !== 'FileDescriptor' || one.descriptor.value === 1)
    )
      around.output = expandWord(one.target, outer.expand);
  }
  return around;
}

function wordsOf({ prefix, name, args }: Command, expand: Expand): string[] {
  const assignments = prefix.filter((one) => one.type === 'Assignment');
  return [...assignments, ...(name === undefined ? [] : [name]), ...args].map((word) => expandWord(word, expand));
}

function expandWord(node: Command['args'][number] | Word | WordPart, expand: Expand): string {
  if (node.type === 'Assignment')
    return node.value.type === 'Word' ? `${node.name}=${expandWord(node.value, expand)}` : `${node.name}=`;
  if (node.type === 'Word') return node.parts?.map((part) => expandWord(part, expand)).join('') ?? node.value;
  if (node.type === 'DoubleQuoted') return node.parts.map((part) => expandWord(part, expand)).join('');
  return node.type === 'Literal' || node.type === 'SingleQuoted' || node.type === 'AnsiCQuoted'
    ? node.value
    : expand(node);
}

/**
 * Fallback for invalid shell or another language. Assumes that a command can start after any operator, even inside
 * quotes.
 */
export function guessCommands(text: string): ShellCommand[] {
  return text.split(/[\n;&|`]|\$\(/u).map((piece) => {
    const words = [...piece.matchAll(/"([^"]*)"|'([^']*)'|[^\s"'()]+/gu)].map(
      ([bare, double, single]) => double ?? single ?? bare,
    );
    while (/^(?:if|then|elif|else|while|until|do|[{!])$/u.test(words[0] ?? '')) words.shift();
    return { words, output: null, input: null, found: 'guessed' };
  });
}
