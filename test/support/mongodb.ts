/** conda-forge has no mongosh, so the tests that need a shell use MongoDB 4.2, which includes its predecessor. */
import { delimiter } from 'node:path';
import { installPrograms, programFolder } from './conda-programs.ts';

/** Returns the folders of the server with its shell, and of the database tools. */
export async function installMongoDb(): Promise<{ server: string; tools: string; path: string }> {
  const current = ['mongodb=8.3', 'mongo-tools=100.13'];
  await installPrograms('mongodb=4.2');
  await installPrograms(...current);
  const server = programFolder('mongodb=4.2');
  const tools = programFolder(...current);
  return { server, tools, path: [server, tools].join(delimiter) };
}
