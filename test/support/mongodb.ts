/**
 * conda-forge has no mongosh, so most tests that need a shell use MongoDB 4.2, which includes its predecessor. `test:long`
 * also gets mongosh from its makers' npm package.
 */
import { execFileSync } from 'node:child_process';
import { delimiter, join } from 'node:path';
import { npmCommand } from '../../scripts/install.mjs';
import { installPrograms, programFolder, withCacheEntry } from './conda-programs.ts';

const MONGOSH = '@mongosh/cli-repl@2.12.0';

/** Returns the folder of the program. */
export function installMongosh(): Promise<string> {
  return withCacheEntry(MONGOSH, async (folder, isFilled) => {
    const options = ['--prefix', folder, '--ignore-scripts', '--omit=optional', '--no-audit', '--no-fund'];
    const [npm, args] = npmCommand(['install', ...options, MONGOSH]);
    if (!isFilled) execFileSync(npm, args, { stdio: 'pipe' });
    return join(folder, 'node_modules', '.bin');
  });
}

/** Returns the folders of the server with its shell, and of the database tools with a current server. */
export async function installMongoDb(): Promise<{ server: string; tools: string; path: string }> {
  const current = ['mongodb=8.3', 'mongo-tools=100.13'];
  await installPrograms('mongodb=4.2');
  await installPrograms(...current);
  const server = programFolder('mongodb=4.2');
  const tools = programFolder(...current);
  return { server, tools, path: [server, tools].join(delimiter) };
}
