import { rmSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { EngineError } from '../../../contract/errors.ts';
import { toSentence } from '../../../contract/wording.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { runQuietly } from '../../base/tool/run-quietly.ts';

const CHILD = fileURLToPath(new URL('./make-database-child.ts', import.meta.url));

/** Creates an SQLite database from an SQL script, in a child process. */
export async function writeSqlite(node: string, file: string, sql: string): Promise<void> {
  const script = `${file}.sql`;
  writeFileSync(script, sql);
  const { problem } = await runQuietly([node, '--no-warnings', CHILD, file, script], {
    cwd: process.cwd(),
    env: toolEnvironment(process.env, []),
    marker: 'demo/database',
  });
  rmSync(script);
  if (problem !== null) throw new EngineError('internal', `Failed to create the demo database: ${toSentence(problem)}`);
}
