/** Child process that creates a sample database from an SQL script. `node:sqlite` never runs in the engine process. */
import { readFileSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { z } from 'zod';

const [file, script] = z.tuple([z.string(), z.string()]).parse(process.argv.slice(2));
const database = new DatabaseSync(file);
database.exec(`PRAGMA journal_mode=DELETE; PRAGMA synchronous=FULL; BEGIN; ${readFileSync(script, 'utf8')} COMMIT`);
database.close();
