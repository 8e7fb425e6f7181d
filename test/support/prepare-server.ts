/** Reads a database server and prepares another with the commands and statements of a rebuild, but without a host. */
import { expect } from 'vitest';
import type { DatabaseTarget } from '../../electron/contract/databases.ts';
import type { DatabaseReading } from '../../electron/engine/databases/core/database-reading.ts';
import { WARNING } from '../../electron/engine/databases/core/warning.ts';
import { databaseOf, type EngineWithServer, engineOfServer } from '../../electron/engine/databases/registry.ts';

export interface LocalServer {
  /** Runs a command with the variables of the server's container. */
  run(argv: readonly string[], input?: string): Buffer;
  restart(): void | Promise<void>;
}

export function readServer({ server }: EngineWithServer, local: LocalServer): DatabaseReading {
  const output = local.run(['sh', '-c', server.readScript]).toString();
  return server.parse('db', output) ?? expect.fail(output);
}

export function runClient(local: LocalServer, target: DatabaseTarget, argv: string[], input?: string): string {
  const behaviour = databaseOf(target).engine.connect(target, { parent: { container: 'db' }, resolvePath: String });
  return local
    .run(behaviour.enter({ argv, env: {} }).argv, input)
    .toString()
    .trim();
}

export async function prepareServer({ server, accounts, data }: DatabaseReading, local: LocalServer) {
  const engine = engineOfServer(server).server;
  const configuration = engine.configuration ?? expect.fail('no configuration');
  const login = { user: server.administrator, password_from_env: true };
  // The new server has another port, which its variables name.
  const target = engine.targetFor({ ...server, port: 0 }, data[0] ?? expect.fail('no database'), login);
  const run = (argv: string[], input = ''): string => runClient(local, target, argv, `${input}\n`);
  const configure = (): string =>
    run(configuration.command(target), configuration.configure(server, accounts.settings));
  const outputs = [run(engine.prepareCommand(target), engine.prepare(server, accounts.sql, accounts.settings))];
  outputs.push(configure());
  const isRestarted = run(configuration.needsRestartCommand(target)) === 't';
  if (isRestarted) {
    await local.restart();
    outputs.push(configure());
  }
  const lines = outputs.flatMap((output) => output.split('\n'));
  return { target, isRestarted, warnings: [...new Set(lines.filter((line) => line.startsWith(WARNING)))] };
}
