/**
 * `completion`: a script that completes commands and flags in bash and zsh. It is made from the
 * commands themselves.
 */

import { EXIT_OK, type ExitCode } from '@quorumsign/base';
import type { Command, Option } from 'commander';
import type { CommandContext } from '../context.js';
import { build } from '../program.js';

export function completion(
  { shell }: { readonly shell: string },
  _options: unknown,
  context: CommandContext,
): ExitCode {
  context.stdout.write(
    completionScript(
      build(context, () => {}),
      shell,
    ),
  );
  return EXIT_OK;
}

function completionScript(program: Command, shell: string): string {
  const all = wordsOf(program, '', []);
  // Any other word is a flag or an argument.
  const commands = all.map(([path]) => `'${path}'`);
  const cases = all.map(([path, words]) => `    '${path}') words='${words.join(' ')}' ;;`);
  const withValue = optionsOf(program).filter((option) => !option.isBoolean());
  const flags = [...new Set(withValue.flatMap(({ long, short }) => [long, short]).filter((flag) => flag))];
  return `${shell === 'zsh' ? 'autoload -U +X bashcompinit && bashcompinit\n' : ''}_quorumsign() {
  local current=\${COMP_WORDS[COMP_CWORD]} path= before= word words=
  for word in "\${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    case $before in ${flags.join('|')}) before= ; continue ;; esac
    case "$path $word" in ${commands.join('|')}) path="$path $word" ;; esac
    before=$word
  done
  case $before in ${flags.join('|')}) return ;; esac
  case $path in
${cases.join('\n')}
  esac
  COMPREPLY=($(compgen -W "$words" -- "$current"))
}
complete -o default -F _quorumsign quorumsign
`;
}

/** By the commands that were typed before, each with a space: what can follow. */
function wordsOf(command: Command, path: string, above: readonly string[]): [path: string, words: string[]][] {
  const flags = [...above, ...command.options.map(({ long }) => long ?? '')];
  const own = [...command.commands.map((each) => each.name()), ...flags];
  return [[path, own.sort()], ...command.commands.flatMap((each) => wordsOf(each, `${path} ${each.name()}`, flags))];
}

function optionsOf(command: Command): Option[] {
  return [...command.options, ...command.commands.flatMap(optionsOf)];
}
