/** Launches the app under Playwright, as a user would get it. */
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { _electron, type ElectronApplication, type Page } from 'playwright';
import { vi } from 'vitest';
import { ensureBuilt } from '../../scripts/build.mjs';
import { ensureElectron } from '../../scripts/electron-runtime.mjs';
import { findNode } from '../../scripts/node.mjs';
import { ROOT } from '../../scripts/places.mjs';

const SHELL_HOST = fileURLToPath(new URL('../fixtures/shell/host.ts', import.meta.url));
const SHELL_PAGE = fileURLToPath(new URL('../fixtures/shell/page', import.meta.url));
const TIMEOUT_MS = 60_000;
/** The window sizes that the screens are designed for. */
export const SIZES = [
  { width: 1280, height: 800 },
  { width: 1920, height: 1080 },
] as const;

export interface ConsoleOptions {
  dataDir: string;
  /** Application folder. Defaults to the checkout with its bundles. */
  app?: string;
  env?: Record<string, string>;
  args?: string[];
  /** Returns a wrapper to launch instead of Electron, for example one that switches user first. */
  through?(executable: string): string;
}

export interface LaunchedConsole {
  app: ElectronApplication;
  page: Page;
  /** Errors from the renderer: console errors, failed loads and uncaught exceptions. */
  complaints: string[];
  close(): Promise<void>;
}

function inherited(): Record<string, string> {
  return Object.fromEntries(
    Object.entries(process.env).filter((entry): entry is [string, string] => entry[1] !== undefined),
  );
}

/** Returns the arguments and environment that the runtime needs here. Chromium's sandbox is not available to root. */
export async function runtimeFor(
  options: ConsoleOptions,
): Promise<{ executable: string; args: string[]; env: Record<string, string> }> {
  const runtime = await ensureElectron();
  const asRoot = process.platform === 'linux' && process.getuid?.() === 0;
  return {
    executable: runtime.executable,
    args: [
      ...(asRoot ? ['--no-sandbox'] : []),
      options.app ?? ROOT,
      `--data-dir=${options.dataDir}`,
      ...(options.args ?? []),
    ],
    env: {
      ...inherited(),
      BLACKSTART_CHILD_NODE: findNode(),
      ...options.env,
    },
  };
}

export async function launchConsole(options: ConsoleOptions): Promise<LaunchedConsole> {
  if (options.app === undefined) await ensureBuilt(['engine', 'shell', 'renderer']);
  const { executable, args, env } = await runtimeFor(options);
  const app = await _electron.launch({
    executablePath: options.through?.(executable) ?? executable,
    args,
    env,
    chromiumSandbox: !args.includes('--no-sandbox'),
    timeout: TIMEOUT_MS,
  });
  app.context().setDefaultTimeout(TIMEOUT_MS);
  const page = await app.firstWindow({ timeout: TIMEOUT_MS });
  const complaints: string[] = [];
  page.on('pageerror', (error) => complaints.push(error.message));
  page.on('console', (message) => {
    if (message.type() === 'error') complaints.push(message.text());
  });
  return { app, page, complaints, close: () => app.close() };
}

async function bundleShellHost(folder: string): Promise<void> {
  const { build } = await import('vite'); // Few tests need it, and it is slow to load.
  await build({
    configFile: false,
    root: ROOT,
    publicDir: false,
    logLevel: 'warn',
    ssr: { noExternal: true },
    build: {
      ssr: SHELL_HOST,
      outDir: folder,
      emptyOutDir: false,
      minify: false,
      rolldownOptions: { output: { entryFileNames: 'engine-host.mjs' } },
    },
  });
}

/** Builds an app in a temporary folder from the real shell, a minimal page and a minimal engine process. */
export async function makeShellApp(): Promise<{ folder: string; remove(): void }> {
  await ensureBuilt(['shell']);
  const folder = mkdtempSync(join(tmpdir(), 'blackstart-shell-'));
  mkdirSync(join(folder, 'build'));
  // The shell uses this file to detect a source checkout.
  cpSync(join(ROOT, 'scripts', 'blackstart.mjs'), join(folder, 'scripts', 'blackstart.mjs'));
  cpSync(join(ROOT, 'build', 'shell'), join(folder, 'build', 'shell'), { recursive: true });
  cpSync(SHELL_PAGE, join(folder, 'build', 'renderer'), { recursive: true });
  await bundleShellHost(join(folder, 'build', 'engine'));
  writeFileSync(
    join(folder, 'package.json'),
    JSON.stringify({ name: 'blackstart', version: '0.0.0', main: 'build/shell/main.cjs' }),
  );
  return {
    folder,
    remove: () => rmSync(folder, { recursive: true, force: true }),
  };
}

/**
 * Waits until an expression is true in the page. It polls from outside, because the page's CSP blocks the script that
 * Playwright's `waitForFunction` would evaluate.
 */
export async function until(page: Page, condition: string, timeout = TIMEOUT_MS): Promise<void> {
  await vi.waitUntil(() => page.evaluate(`Boolean(${condition})`), { timeout, interval: 50 });
}

/** Stubs the save dialog to return the suggested file name in `folder`. */
export async function answerSaveDialogs(app: ElectronApplication, folder: string): Promise<void> {
  await app.evaluate(({ dialog }, where) => {
    dialog.showSaveDialog = (_window: unknown, options?: { defaultPath?: string }) =>
      Promise.resolve({
        canceled: false,
        filePath: `${where}/${options?.defaultPath?.split('/').at(-1) ?? 'nameless'}`,
      });
  }, folder);
}

/** Stubs the open dialog to return `path`. */
export async function answerOpenDialogs(app: ElectronApplication, path: string): Promise<void> {
  await app.evaluate(({ dialog }, chosen) => {
    dialog.showOpenDialog = () => Promise.resolve({ canceled: false, filePaths: [chosen] });
  }, path);
}
