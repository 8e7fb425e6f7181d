/**
 * Runs psql on a filtered dump and passes through its output and exit code.
 * Arguments: `superuser|restricted FILES_AS_JSON PSQL ARG…`
 */
import { createReadStream } from 'node:fs';
import { z } from 'zod';
import { filterPsqlInput } from '../../../databases/postgres/dump/filter-psql-input.ts';
import { errorMessage } from '../../../../contract/error-message.ts';
import { askProgram, feedAttached } from '../../../base/tool/start-attached.ts';

/** The psql exit code for a script error. */
const SCRIPT_ERROR = 3;

const [role, files = '[]', psql = '', ...args] = process.argv.slice(2);

async function* readInput(): AsyncGenerator<Buffer> {
  for (const file of z.array(z.string()).parse(JSON.parse(files))) {
    for await (const chunk of file === '-' ? process.stdin : createReadStream(file))
      if (Buffer.isBuffer(chunk)) yield chunk;
    yield Buffer.from('\n');
  }
}

const help = await askProgram([psql, '--help=commands'], process.env);
const options = { canRestrict: help.stdout.includes('\\restrict'), isSuperuser: role === 'superuser' };
try {
  process.exit(await feedAttached([psql, ...args], process.env, filterPsqlInput(readInput(), options)));
} catch (thrown) {
  process.stderr.write(`ERROR:  ${errorMessage(thrown)}\n`, () => process.exit(SCRIPT_ERROR));
}
