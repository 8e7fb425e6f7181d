/** Reaches a MongoDB target with the database tools and the shell. */
import type { DatabaseTarget } from '../../../contract/databases.ts';
import { programOf, withOptions } from '../../base/shell/placed-command.ts';
import type { TargetBehaviour } from '../../base/shell/target-behaviour.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { script } from '../core/load-target.ts';
import { withSetting } from '../core/with-setting.ts';

const LOGIN = withSetting(scriptFile(new URL('./login.sh', import.meta.url)));
const CLIENT = [
  'uri=$1 user=$2 options=$3 from_env=$4',
  'shift 4',
  LOGIN,
  scriptFile(new URL('./client.sh', import.meta.url)),
].join('\n');

/** The start of the scripts that read or measure a server. */
export const READ_SESSION = [
  'user= options= from_env=yes',
  LOGIN,
  scriptFile(new URL('./session.sh', import.meta.url)),
].join('\n');

/** Returns a command that runs JavaScript in whichever shell the target has. */
export const mongoScript = (code: string, ...args: string[]): string[] => ['mongo-script', code, ...args];

export function connectMongoDb(target: DatabaseTarget<'mongodb'>): TargetBehaviour {
  const { mongodb: address, database, user, options, password_from_env: isFromEnv = false } = target;
  const takes = (argv: readonly string[]): boolean =>
    /^mongo(?:restore|dump|export|import|files|-script)$/u.test(programOf(argv));
  const login = [
    ['--uri', address],
    ['--username -u', user],
    ['--config', options],
  ] as const;
  return {
    title: `MongoDB at ${address}`,
    fields: { address, database, user, options },
    takes,
    enter(command) {
      const { argv } = command;
      if (!takes(argv)) return command;
      if (!isFromEnv && argv[0] !== 'mongo-script') return { ...command, argv: withOptions(argv, login) };
      return {
        ...command,
        argv: script([CLIENT], address, user ?? '', options ?? '', isFromEnv ? 'yes' : '', ...argv),
      };
    },
    // The collection does not have to exist.
    test: {
      run: ['mongoexport', '--db=test', '--collection=blackstart', '--limit=1', '--fields=_id'],
      verify: [{ stderr: { contains: 'exported' } }],
    },
  };
}
