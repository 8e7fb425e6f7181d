// `npm run -s blackstart -- ARGS` runs the CLI from a checkout, in the caller's working directory.
import { ensureBuilt } from './build.mjs';
import { ensureInstalled } from './install.mjs';
import { say } from './places.mjs';
import { recordBuild } from './record-build.mjs';
import { runCommandLine } from './run-child.mjs';

await ensureInstalled();
await ensureBuilt(['engine']);
const args = process.argv.slice(2);
if (args.includes('--version') || args.includes('-V')) recordBuild();
// A checkout has no installed window, so the Electron that prints the plan or shows a rebuilt site is set up here.
const printsPlan = args.includes('plan') && args.some((word) => /\.pdf$/i.test(word));
const hasDisplay = process.platform !== 'linux' || Boolean(process.env.DISPLAY || process.env.WAYLAND_DISPLAY);
const showsSite = args.includes('rehearse') && args.includes('--keep') && hasDisplay;
if (printsPlan || showsSite) {
  const { ensureElectron } = await import('./electron-runtime.mjs');
  const runtime = await ensureElectron().catch((error) => say(error.message));
  if (runtime !== undefined) {
    await ensureBuilt(['shell']);
    process.env.ELECTRON_OVERRIDE_DIST_PATH = runtime.dist;
  }
}
process.exitCode = await runCommandLine(args, process.env.INIT_CWD);
