/** Reaches a MongoDB target with the database tools. */
import type { DatabaseTarget } from '../../../contract/databases.ts';
import { programOf, withOptions } from '../../base/shell/placed-command.ts';
import type { TargetBehaviour } from '../../base/shell/target-behaviour.ts';

export function connectMongoDb({ mongodb: address, user, options }: DatabaseTarget<'mongodb'>): TargetBehaviour {
  const takes = (argv: readonly string[]): boolean =>
    /^mongo(?:restore|dump|export|import|files)$/u.test(programOf(argv));
  const login = [
    ['--uri', address],
    ['--username -u', user],
    ['--config', options],
  ] as const;
  return {
    title: `MongoDB at ${address}`,
    fields: { address, user, options },
    takes,
    enter: (command) => (takes(command.argv) ? { ...command, argv: withOptions(command.argv, login) } : command),
    // The collection does not have to exist.
    test: {
      run: ['mongoexport', '--db=test', '--collection=blackstart', '--limit=1', '--fields=_id'],
      verify: [{ stderr: { contains: 'exported' } }],
    },
  };
}
