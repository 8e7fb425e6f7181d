/** Reaches a Redis or Valkey target. The login is found next to the server, so its password never leaves that machine. */
import { type DatabaseTarget, ADDRESSING } from '../../../contract/databases.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { programOf } from '../../base/shell/placed-command.ts';
import type { TargetBehaviour } from '../../base/shell/target-behaviour.ts';
import type { ClientSetting } from '../engine.ts';
import { withSetting } from '../core/with-setting.ts';
import { runsInContainer } from '../core/connect.ts';

export const REDIS_LOGIN = withSetting(scriptFile(new URL('./login.sh', import.meta.url)));

/** Either name of the client stands for the one that is installed. */
const RUN = 'case $1 in redis-cli | valkey-cli) shift; exec $BLACKSTART_CLIENT "$@" ;; esac; exec "$@"';

export function connectRedis(
  { redis: port, password }: DatabaseTarget<'redis'>,
  setting: ClientSetting,
): TargetBehaviour {
  const secret = password === undefined ? {} : { REDISCLI_AUTH: { secret: password } };
  // A container that was never asked may have another port in its configuration.
  const isAssumed = runsInContainer(setting) && [0, ADDRESSING.redis.port].includes(Number(port));
  const login = ['sh', '-c', `BLACKSTART_PORT=$1\nshift\n${REDIS_LOGIN}\n${RUN}`, 'sh', isAssumed ? '' : String(port)];
  return {
    title: `Redis on port ${port}`,
    fields: { port: String(port) },
    takes: (argv) => ['redis-cli', 'valkey-cli'].includes(programOf(argv)),
    enter: (command) => ({
      ...command,
      argv: [...login, ...command.argv],
      env: { ...secret, ...command.env },
      needsContainerCommand: true,
    }),
    test: { run: ['redis-cli', 'ping'], verify: [{ stdout: { contains: 'PONG' } }] },
  };
}
