// `npm run -s blackstart -- ARGS` runs the CLI from a checkout, in the caller's working directory.
import { ensureBuilt } from './build.mjs';
import { ensureInstalled } from './install.mjs';
import { runCommandLine } from './run-child.mjs';

await ensureInstalled();
await ensureBuilt(['engine']);
process.exitCode = await runCommandLine(process.argv.slice(2), process.env.INIT_CWD);
