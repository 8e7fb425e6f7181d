/** Explains an unknown command. A wrong suggestion is worse than none, so only near misses are suggested. */
import type { Command } from 'commander';
import { EngineError } from '../contract/errors.ts';
import { closestWord } from '../engine/base/files/lint-finding.ts';
import { wordsOf } from './cli-command.ts';
import { visibleSubcommands } from './command-tree.ts';

/** Commands that users know from other tools, and what to run instead. */
const EXPECTED_COMMANDS: readonly (readonly [words: readonly string[], hint: string])[] = [
  [['init', 'add', 'new'], 'To add a server, run: blackstart system add --all --from ssh://USER@HOST'],
  [['list', 'ls', 'systems'], 'To list your systems, run: blackstart system'],
  [['verify', 'test', 'check'], 'To test a backup, run: blackstart prove PATH'],
  [['run', 'start'], 'To start a run, use one of: blackstart recover, blackstart rehearse, blackstart tabletop'],
  [['backup'], 'Blackstart does not create backups. To test an existing one, run: blackstart prove PATH'],
  [['schedule', 'cron'], 'To schedule nightly restore tests, run: blackstart timer set'],
  [['version'], 'To print the version, run: blackstart --version'],
];

export function unknownCommandError(parent: Command, word: string): EngineError {
  const isTopLevel = parent.parent === null;
  const expected = isTopLevel ? EXPECTED_COMMANDS.find(([words]) => words.includes(word.toLowerCase())) : undefined;
  const meant = expected === undefined ? findMisspelled(parent, word.toLowerCase()) : undefined;
  const list = isTopLevel ? ['help', '--all'] : [...wordsOf(parent), '--help'];
  return new EngineError('usage', `Unknown command "${word}".${meant === undefined ? '' : ` Did you mean ${meant}?`}`, {
    hint: expected?.[1] ?? `To list the commands, run: blackstart ${list.join(' ')}`,
  });
}

function findMisspelled(parent: Command, word: string): string | undefined {
  const names = visibleSubcommands(parent).map((one) => one.name());
  const similar = names.filter((name) => name.startsWith(word.slice(0, word.length > 5 ? 1 : 2)));
  return closestWord(word, similar) ?? undefined;
}
