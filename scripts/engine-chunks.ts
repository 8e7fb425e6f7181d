/**
 * Assigns the engine's modules to chunks. By default the bundler makes a chunk for every combination of commands that
 * share a module. The result is hundreds of files, and Node needs about 0.7 ms to find and link each one.
 */
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { normalizePath } from 'vite';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const source = (file: string): string => normalizePath(resolve(ROOT, 'electron', file));

const MAIN = source('cli/main.ts');
const WINDOW = source('engine/window-api/engine-host.ts');
const SERVE_SHELL = source('engine/window-api/serve-shell.ts');
const NO_EVAL = source('contract/no-eval.ts');

/** What is loaded at startup, in stages. A module belongs to the first stage that imports it statically. */
const STAGES = [
  { name: 'start', roots: [MAIN] },
  { name: 'session', roots: [source('cli/command-line.ts'), source('cli/session.ts')] },
  { name: 'runs', roots: [source('cli/commands/status.ts')] },
  { name: 'systems', roots: [source('cli/show-systems.ts')] },
  { name: 'keys', roots: [source('engine/features/status/read-escrowed-keys.ts')] },
  { name: 'data-folder', roots: [source('cli/session-folder.ts')] },
  { name: 'window', roots: [WINDOW, SERVE_SHELL] },
];

interface ModuleGraph {
  getModuleInfo(id: string): { importedIds: readonly string[]; dynamicallyImportedIds: readonly string[] } | null;
}

function importsOf(graph: ModuleGraph, roots: readonly string[], { withDynamic = false } = {}): Set<string> {
  const found = new Set(roots);
  for (const id of found) {
    const info = graph.getModuleInfo(id);
    if (info === null && roots.includes(id)) throw new Error(`${id} is not part of the engine bundle`);
    for (const next of info?.importedIds ?? []) found.add(next);
    if (withDynamic) for (const next of info?.dynamicallyImportedIds ?? []) found.add(next);
  }
  return found;
}

/**
 * Returns the function that names a module's chunk, or leaves the module to the bundler if no stage imports it.
 * @param helpers Entry points of helper processes. What they import is kept apart, so they never load a whole stage.
 */
export function engineChunks(helpers: readonly string[]): (id: string, graph: ModuleGraph) => string | null {
  let names: Map<string, string> | undefined;
  return (id, graph) => (names ??= nameChunks(graph, helpers.map(normalizePath))).get(id) ?? null;
}

function nameChunks(graph: ModuleGraph, helpers: readonly string[]): Map<string, string> {
  const stages = STAGES.map(({ name, roots }) => ({ name, modules: importsOf(graph, roots) }));
  // The CLI's entry point imports these before or instead of a command: helper tools, and the handover to another version.
  const tools = graph.getModuleInfo(MAIN)?.dynamicallyImportedIds.filter((id) => id.startsWith(source('engine'))) ?? [];
  const otherUsers = [
    importsOf(graph, [WINDOW, SERVE_SHELL]),
    importsOf(graph, [source('cli/commands/window.ts')]),
    ...[...helpers, ...tools].map((helper) => importsOf(graph, [helper], { withDynamic: true })),
  ];
  const names = new Map<string, string>();
  for (const { name, modules } of stages)
    for (const id of modules) {
      // The entry points run code when they are loaded, so they must not share a chunk.
      if (names.has(id) || [MAIN, WINDOW, NO_EVAL, ...helpers].includes(id)) continue;
      // Only modules with the same users share a chunk. The name records these users as a bit mask.
      const users = otherUsers.reduce((bits, used) => bits * 2 + Number(used.has(id)), 0);
      names.set(id, id.includes('/node_modules/zod/') ? 'zod' : `${name}.${users.toString(36)}`);
    }
  return names;
}
