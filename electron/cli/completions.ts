/**
 * Shell completion scripts. Each determines the command typed so far and completes its subcommands, options or file
 * names.
 */
import type { Command } from 'commander';
import { listCommands, type ListedCommand } from './command-tree.ts';

const flagsOf = ({ options }: Pick<Command, 'options'>): string[] => options.flatMap(({ long }) => long ?? []);

/** Returns bash and zsh code that sets `commands` and `options` based on the words in `typed`. */
function completionLookupScript(program: Command): string {
  const all = listCommands(program);
  const offers = ({ path, commands, options }: ListedCommand): string =>
    `    '${path}') commands='${commands.map((one) => one.name()).join(' ')}' options='${flagsOf({ options }).join(' ')}' ;;`;
  return `  local word at=blackstart commands= options=
  for word in "\${typed[@]}"; do
    case "$at $word" in ${all
      .slice(1)
      .map(({ path }) => `'${path}'`)
      .join('|')}) at="$at $word" ;; esac
  done
  case $at in
${all.map(offers).join('\n')}
  esac
  options="$options --help"
  [[ $at == blackstart ]] || options="$options ${flagsOf(program)
    .filter((flag) => flag !== '--version')
    .join(' ')}"`;
}

const bash = (program: Command): string => `_blackstart() {
  local current=\${COMP_WORDS[COMP_CWORD]} typed=("\${COMP_WORDS[@]:1:COMP_CWORD-1}")
${completionLookupScript(program)}
  [[ $current == -* ]] && commands=$options
  COMPREPLY=($(compgen -W "$commands" -- "$current"))
}
complete -o default -F _blackstart blackstart
`;

const zsh = (program: Command): string => `#compdef blackstart
_blackstart() {
  local -a typed=("\${(@)words[2,CURRENT-1]}")
${completionLookupScript(program)}
  [[ $words[CURRENT] == -* ]] && commands=$options
  compadd -- \${=commands} || _files
}
if [[ $funcstack[1] == _blackstart ]]; then _blackstart "$@"; else compdef _blackstart blackstart; fi
`;

function fish(program: Command): string {
  const quote = (text: string): string => `'${text.replace(/['\\]/gu, '\\$&')}'`;
  const all = listCommands(program);
  const lines = all.flatMap(({ path, command, commands, options }) => {
    const here = `complete -c blackstart -n ${quote(`__blackstart_at "${path}"`)}`;
    return [
      ...commands.map((one) => `${here} -f -a ${one.name()} -d ${quote(one.description())}`),
      ...options.map(
        (option) =>
          `${command === program ? 'complete -c blackstart' : here} -l ${option.name()}${option.required ? ' -r' : ''} -d ${quote(option.description)}`,
      ),
    ];
  });
  return `function __blackstart_at
  set -l at blackstart
  for word in (commandline -opc)
    contains -- "$at $word" ${all.map(({ path }) => quote(path)).join(' ')}; and set at "$at $word"
  end
  test "$at" = "$argv[1]"
end
${lines.join('\n')}
`;
}

export const COMPLETIONS = { bash, zsh, fish };
export type Shell = keyof typeof COMPLETIONS;
