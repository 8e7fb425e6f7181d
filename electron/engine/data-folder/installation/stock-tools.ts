/**
 * Copies the programs that open a kit and its backups into the kit, so that a recovery needs neither Blackstart nor a
 * package mirror. Each comes with its libraries and their loader, and therefore runs on any Linux of this architecture.
 *
 *     tools/linux-x64/bin/NAME     a launcher
 *     tools/linux-x64/lib/NAME/    the program, its libraries and the loader
 */
import { chmodSync, copyFileSync, cpSync, mkdirSync, openSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { withDiskErrors } from '../../base/files/durable-file.ts';
import { readAt, withFile } from '../../base/files/file-access.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { runQuietly } from '../../base/tool/run-quietly.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import { STOCK_TOOLS_PATH, stockToolFolders } from '../../runbooks/kit/kit-layout.ts';

export interface PackedTools {
  packed: string[];
  left_out: { program: string; why: string }[];
}

export interface ToolSource {
  /** The environment for tools, with the toolboxes on PATH. */
  env: Readonly<Record<string, string>>;
  dataDir: string;
  signal: AbortSignal;
}

const ELF = Buffer.from('\x7fELF', 'latin1');

const run = (argv: string[], { env, dataDir, signal }: ToolSource) =>
  runQuietly(argv, { env, cwd: dataDir, signal, marker: 'kit/pack', timeoutMs: 60_000 });

/** Adds the stock programs for this platform. Only a copy that has been started successfully is packed. */
export async function packStockTools(
  kit: string,
  programs: readonly string[],
  source: ToolSource,
): Promise<PackedTools> {
  // The copies are tested on this laptop's disk, because a USB drive is often mounted without execute permission.
  return removeAfter(createTemporaryFolder(join(source.dataDir, 'scratch')), async (staged) => {
    const result: PackedTools = { packed: [], left_out: [] };
    for (const program of [...new Set(programs)].toSorted()) {
      const why = await stageProgram(program, staged, source);
      if (why === null) result.packed.push(program);
      else result.left_out.push({ program, why });
    }
    const target = join(kit, STOCK_TOOLS_PATH);
    withDiskErrors('copying the stock programs', () => {
      for (const program of result.packed) copyProgram(program, staged, target);
    });
    return result;
  });
}

/** Returns why the program cannot be packed, or null if it is staged. */
async function stageProgram(name: string, staged: string, source: ToolSource): Promise<string | null> {
  const byHand = `Put a standalone build of ${name} in the kit's toolbox folder.`;
  if (process.platform !== 'linux') return `Programs can only be packed on Linux. ${byHand}`;
  const path = /^\w[\w.+-]*$/u.test(name) ? findProgramPath(name, source.env) : null;
  if (path === null) return `${name} is not installed on this laptop. Install it, then create the kit again.`;
  if (stockToolFolders(source.dataDir).includes(dirname(path))) {
    copyProgram(name, dirname(dirname(path)), staged);
    return null;
  }
  if (!withFile(openSync(path, 'r'), (file) => readAt(file, 0, ELF.length)).equals(ELF))
    return `${path} is a script, which needs its own installation. ${byHand}`;

  const { loader, libraries } = await listLibraries(path, source);
  const folder = join(staged, 'lib', name);
  for (const file of libraries) copyExecutable(file, join(folder, basename(file)));
  copyExecutable(path, join(folder, name));
  const original = await describeVersion(path, source);
  const launcher = join(staged, 'bin', name);
  mkdirSync(dirname(launcher), { recursive: true });
  // A self-extracting program, such as Borg's standalone build, cannot find its own file when a loader starts it.
  for (const attempt of new Set([loader, null])) {
    writeFileSync(launcher, launcherScript(name, attempt), { mode: 0o755 });
    if ((await describeVersion(launcher, source)) === original) return null;
  }
  return `A copy of ${path} does not run outside its installation. ${byHand}`;
}

/** `libraries` includes the loader. A static program has neither. */
export async function listLibraries(
  path: string,
  source: ToolSource,
): Promise<{ loader: string | null; libraries: string[] }> {
  const { stdout } = await run(['ldd', path], source);
  const libraries = [...stdout.matchAll(/(?:^\s*|=> )(\/.*) \(0x[0-9a-f]+\)$/gmu)].map(([, file = '']) => file);
  const loader = libraries.map((file) => basename(file)).find((name) => /^ld(?:64)?[.-][\w.-]+$/u.test(name));
  return { loader: loader ?? null, libraries };
}

/** A program without this option answers with an error, which shows just as well that it started. */
async function describeVersion(path: string, source: ToolSource): Promise<string> {
  const { stdout, stderr, problem } = await run([path, '--version'], source);
  // Messages often start with the path of the program.
  return JSON.stringify([problem === null, `${stdout}\n${stderr}`.replaceAll(/^.*\//gmu, '')]);
}

/** `--library-path` is used instead of LD_LIBRARY_PATH, which the program's own child processes would inherit. */
function launcherScript(name: string, loader: string | null): string {
  const through = loader === null ? '' : `"$lib/${loader}" --library-path "$lib" `;
  return `#!/bin/sh\nlib=\${0%/*}/../lib/${name}\nexec ${through}"$lib/${name}" "$@"\n`;
}

function copyExecutable(from: string, to: string): void {
  mkdirSync(dirname(to), { recursive: true });
  copyFileSync(from, to);
  chmodSync(to, 0o755);
}

function copyProgram(name: string, from: string, to: string): void {
  for (const part of ['bin', 'lib']) cpSync(join(from, part, name), join(to, part, name), { recursive: true });
}
