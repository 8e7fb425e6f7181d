// `npm run -s blackstart -- ARGS` runs the CLI from a checkout, in the caller's working directory.
import { ensureBuilt } from './build.mjs';
import { ensureInstalled } from './install.mjs';
import { say } from './places.mjs';
import { runCommandLine } from './run-child.mjs';

await ensureInstalled();
await ensureBuilt(['engine']);
const args = process.argv.slice(2);
// A checkout has no installed window, so the Electron that prints the plan is set up here.
if (args.includes('plan') && args.some((word) => /\.pdf$/i.test(word))) {
  const { ensureElectron } = await import('./electron-runtime.mjs');
  const runtime = await ensureElectron().catch((error) => say(error.message));
  if (runtime !== undefined) {
    await ensureBuilt(['shell']);
    process.env.ELECTRON_OVERRIDE_DIST_PATH = runtime.dist;
  }
}
process.exitCode = await runCommandLine(args, process.env.INIT_CWD);
