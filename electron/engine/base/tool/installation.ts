/** Locates the parts of this installation. The relative layout is the same in a checkout, a build and a package. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isCheckout } from '../platform/checkout.ts';
import type { RunTool } from './tool.ts';

export interface Installation {
  /** `app` is an OS package or a copy of one. `npm` is an npm installation, which does not bundle Electron. */
  kind: 'checkout' | 'app' | 'npm';
  /** The folder that contains `build/` and `runbooks/`. */
  root: string;
  /** Folder of the bundled runbooks. */
  runbooks: string;
  /** The executable that `{{blackstart}}` expands to. */
  launcher: string;
  /** Node binary for Blackstart's child processes. Electron's executable cannot be used for them. */
  node: string;
}

export function findInstallation(
  node: string = process.execPath,
  platform: NodeJS.Platform = process.platform,
): Installation {
  // Each URL must be a literal, because the bundler only rewrites paths that it can resolve statically.
  const launcher =
    platform === 'win32'
      ? new URL('../../../cli/blackstart.cmd', import.meta.url)
      : new URL('../../../cli/blackstart', import.meta.url);
  const runbooks = fileURLToPath(new URL('../../../../runbooks', import.meta.url));
  const root = dirname(runbooks);
  return { kind: kindOfInstallation(root), root, runbooks, launcher: fileURLToPath(launcher), node };
}

export function kindOfInstallation(root: string): Installation['kind'] {
  if (isCheckout(root)) return 'checkout';
  return existsSync(join(root, '..', 'app.asar')) ? 'app' : 'npm';
}

/**
 * Steps cannot run batch files, because Windows passes their arguments to a shell. Blackstart's Windows launcher is a
 * batch file, so calls to it are rewritten to run Node with the CLI script directly.
 */
export function withNodeLauncher(
  runTool: RunTool,
  { launcher, node }: Pick<Installation, 'launcher' | 'node'>,
): RunTool {
  if (!/\.cmd$/iu.test(launcher)) return runTool;
  const program = join(dirname(launcher), '..', '..', 'build', 'engine', 'blackstart.mjs');
  return (request) =>
    runTool({
      ...request,
      stages: request.stages.map(([name = '', ...rest]) =>
        name === launcher ? [node, '--disable-warning=ExperimentalWarning', program, ...rest] : [name, ...rest],
      ),
    });
}

/** First line of a package's signed manifest. */
const PACKAGE_HEADER = 'blackstart/bundle/v1\n';
/** The manifest is in the package root, a few levels above the program. */
const FOLDERS_UP = 7;

/** Returns the SHA-256 of this package's signed manifest, or null when running from source. */
export function packageDigest(from: string = fileURLToPath(import.meta.url)): string | null {
  let folder = dirname(from);
  for (let up = 0; up < FOLDERS_UP; up += 1, folder = dirname(folder)) {
    const file = join(folder, 'MANIFEST');
    const bytes = existsSync(file) ? readFileSync(file) : null;
    if (bytes?.subarray(0, PACKAGE_HEADER.length).toString('latin1') === PACKAGE_HEADER)
      return createHash('sha256').update(bytes).digest('hex');
  }
  return null;
}
