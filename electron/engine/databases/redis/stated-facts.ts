/** Reads what the arguments and variables of a container state about a server that is not queried. */
import type { DatabaseServer } from '../../../contract/snapshot.ts';
import { type ExpectedServer, factsIn, optionIn } from '../core/database-reading.ts';
import type { ContainerSettings } from '../server-engine.ts';
import { persistenceOf } from './parse.ts';

/** Images append these to the server's arguments. */
const ARGUMENT_VARIABLES = ['REDIS_ARGS', 'REDIS_EXTRA_FLAGS', 'VALKEY_EXTRA_FLAGS'];

function settingOf({ environment }: ContainerSettings, name: string): string | undefined {
  return environment.get(`REDIS_${name}`) ?? environment.get(`VALKEY_${name}`);
}

function statedPersistence(container: ContainerSettings, args: readonly string[]): DatabaseServer['persistence'] {
  const appendOnly = optionIn(args, 'appendonly') ?? settingOf(container, 'AOF_ENABLED');
  // A configuration file or a wrapper may turn the append-only file on.
  if (appendOnly === undefined && /\.conf\b|bitnami/u.test(args.join(' '))) return 'unknown';
  return persistenceOf(appendOnly === 'yes', optionIn(args, 'save'));
}

function statedObstacle(container: ContainerSettings, args: readonly string[]): DatabaseServer['load_obstacle'] {
  const line = args.join(' ');
  if (/--(?:replicaof|slaveof|sentinel)\b/u.test(line)) return 'replica';
  if (optionIn(args, 'cluster-enabled') === 'yes') return 'cluster';
  const renamed = line.match(/(?<=--rename-command\s)\W*\w+/gu) ?? [];
  const disabled = [...renamed, settingOf(container, 'DISABLE_COMMANDS')].join();
  if (/\b(?:config|save|slaveof|info)\b/iu.test(disabled)) return 'commands';
  const hasOnlyTls = optionIn(args, 'port') === '0' && line.includes('--tls-port') && !line.includes('--unixsocket');
  if (hasOnlyTls || optionIn(args, 'tls-replication') === 'yes') return 'tls';
  const hasVariable = (settingOf(container, 'PASSWORD') ?? settingOf(container, 'PASSWORD_FILE')) !== undefined;
  const hasArgument = Boolean(optionIn(container.command, 'requirepass'));
  return container.isPod === true && hasArgument && !hasVariable ? 'password' : undefined;
}

export function statedFacts(container: ContainerSettings): NonNullable<ExpectedServer['facts']> {
  const args = [...container.command, ...ARGUMENT_VARIABLES.flatMap((name) => container.environment.get(name) ?? [])];
  return {
    ...factsIn(args, 'dir'),
    persistence: statedPersistence(container, args),
    load_obstacle: statedObstacle(container, args),
  };
}
