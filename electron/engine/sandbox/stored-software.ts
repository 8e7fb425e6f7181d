/** Boots a throwaway host from the base packages of a server's snapshot. The rebuild's steps add everything else. */
import { existsSync } from 'node:fs';
import { shellCommand } from '../../contract/quoting.ts';
import type { Snapshot } from '../../contract/snapshot.ts';
import { readChunks } from '../base/files/file-access.ts';
import { attempt } from '../base/platform/attempt.ts';
import { lastWords } from '../base/tool/last-words.ts';
import type { ProgramAnswer } from '../base/tool/start-attached.ts';
import { runtimeFacts } from '../runbooks/system-file/platforms/models.ts';
import { ImageStore } from '../snapshots/store/images.ts';
import { listStoredLayers } from '../snapshots/store/layer-images.ts';
import type { Machine } from './machine.ts';
import { START_SERVICES, UNPACK } from './scripts/host-scripts.ts';
import { type HostMount, MissingPrerequisiteError, type ThrowawayHost } from './throwaway-host.ts';

function listBaseLayers(dataDir: string, snapshot: Snapshot): string[] {
  const { storedPackages = [] } = runtimeFacts(snapshot);
  const base = new Set(storedPackages.flatMap(({ name, is_base }) => (is_base === true ? name : [])));
  const layers = attempt(() => listStoredLayers(new ImageStore(dataDir), snapshot)) ?? [];
  return layers.flatMap(({ kind, name, path }) => (kind === 'package' && base.has(name) ? path : []));
}

async function* concatenate(paths: readonly string[]): AsyncGenerator<Uint8Array> {
  for (const path of paths) yield* readChunks(path);
}

function requireSuccess({ name }: Machine, { status, stdout, stderr }: ProgramAnswer): void {
  if (status === 0) return;
  const need = /^needs (.{1,400})/mu.exec(stdout)?.[1]?.replace('HERE', () => name);
  throw new MissingPrerequisiteError(
    need ?? `A sandbox on ${name} that boots production's software. Error: ${lastWords(stderr)}.`,
  );
}

/**
 * @param host It was started with the kind `server`, so it waits for its software.
 * @throws MissingPrerequisiteError
 */
export async function bootStoredSoftware(
  machine: Machine,
  host: ThrowawayHost,
  snapshot: Snapshot | undefined,
  mounts: readonly HostMount[],
): Promise<void> {
  const layers = snapshot === undefined ? [] : listBaseLayers(machine.laptop.dataDir, snapshot);
  if (layers.length === 0 || !layers.every((path) => existsSync(path)))
    throw new MissingPrerequisiteError("A snapshot with the server's software. Run: blackstart system refresh");
  const storage = machine.server === null ? 'memory' : 'disk';
  const archive = { stream: concatenate(layers) };
  requireSuccess(machine, await machine.feed(host, ['-c', UNPACK, 'sh', storage], archive));
  // A server can have more folders than fit on a command line.
  const script = `${shellCommand(['set', '--', 'server', ...mounts.flat()])}\n${START_SERVICES}`;
  requireSuccess(machine, await machine.feed(host, ['-s'], { bytes: Buffer.from(script) }));
}
