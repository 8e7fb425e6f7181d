/** Child process that creates a sample database. `node:sqlite` never runs in the engine process. */
import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { createDatabase } from './shop-database.ts';

const [file, script] = z.tuple([z.string(), z.string()]).parse(process.argv.slice(2));
await createDatabase(file, readFileSync(script, 'utf8'));
