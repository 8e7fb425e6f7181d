/** Child process that creates the demo database. `node:sqlite` never runs in the engine process. */
import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { makeDatabase } from './shop-database.ts';
import { removeFinalNewline } from '../../base/files/final-newline.ts';

const [file, until, masterKeyFile] = z.tuple([z.string(), z.coerce.number(), z.string()]).parse(process.argv.slice(2));
await makeDatabase({ file, until, masterKey: removeFinalNewline(readFileSync(masterKeyFile)) });
