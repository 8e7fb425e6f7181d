/** Adds Blackstart itself, the registered people and the public device key to a kit folder. */
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { writeFileDurably } from '../../base/files/durable-file.ts';
import { commandLineOf } from '../../base/platform/chosen-program.ts';
import { findInstallation } from '../../base/tool/installation.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import { readPeople } from '../../audit-log/people/people.ts';
import { formatPeopleFile, PEOPLE_FILE } from '../../audit-log/people/people-file.ts';
import { VERSION } from '../../base/platform/version.ts';
import { archivePath } from './find-kit-program.ts';
import { findElectronFolder, findWindowContext, type WindowContext } from './find-window.ts';
import { installScript } from './first-install.ts';
import { partsOfInstallation, resourcesInArchive, writeProgramArchive } from './program-archive.ts';
import { type ToolSource, listLibraries } from './stock-tools.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';

/** @throws EngineError `refused` in a checkout that has not been built */
export function requirePackableProgram(): void {
  const { root } = findInstallation();
  if (!existsSync(commandLineOf({ root })) || !existsSync(join(root, 'node_modules', 'better-sqlite3')))
    throw new EngineError('refused', 'This copy of Blackstart is not complete, so it cannot be added to a kit.', {
      hint: 'In a checkout, run "npm run build". Otherwise, install it again, or add --no-program.',
    });
}

/** @returns The paths inside the kit. */
export async function packProgram(
  folder: string,
  { env, nodePath }: { env: WindowContext['env']; nodePath: string },
  source: ToolSource,
): Promise<{ archive: string; script: string }> {
  // In the window, the running executable is Electron.
  const installation = findInstallation(nodePath);
  const archive = archivePath(VERSION);
  mkdirSync(dirname(join(folder, archive)), { recursive: true });
  const runtime = await makeNodePortable(installation.node, source);
  const parts = partsOfInstallation(installation, findElectronFolder(findWindowContext(env)), runtime);
  await writeProgramArchive(parts, join(folder, archive), source.signal);
  const { name, text } = installScript(process.platform, archive, resourcesInArchive(installation));
  writeFileDurably(join(folder, name), text, 0o755);
  return { archive, script: name };
}

/** Returns the names of the registered people. */
export function packPeople(folder: string, journal: Journal): string[] {
  const people = [...readPeople(journal).values()];
  writeFileDurably(join(folder, PEOPLE_FILE), formatPeopleFile(people), 0o644);
  writeFileDurably(join(folder, KIT_PATHS.signer), `${journal.device.vkey}\n`, 0o644);
  return people.filter(({ revoked_at }) => revoked_at === null).map(({ name }) => name);
}

const LIBATOMIC = 'libatomic.so.1';
const ELF_64_LITTLE_ENDIAN = Buffer.from('\x7fELF\x02\x01', 'latin1');
const SEGMENT = { load: 1, dynamic: 2 };
const TAG = { stringTable: 5, stringTableSize: 10, rpath: 15, debug: 21, runpath: 29 };
const DYNAMIC_ENTRY_BYTES = 16;
/** The weak reference to gprof's hook, which stays unresolved under any name. */
const SPARE_STRING = '__gmon_start__\0';

/**
 * Node's Linux builds need libatomic, which a minimal system lacks and an offline laptop cannot install. A kit
 * therefore has the library next to its Node, and that copy of Node has the run path `$ORIGIN`. LD_LIBRARY_PATH would
 * not do, because Blackstart starts Node with a clean environment, and the commands of a runbook must not inherit it.
 * Returns the contents of the files in the kit's `runtime` folder by name, or nothing if Node can be copied as it is.
 */
export async function makeNodePortable(node: string, source: ToolSource): Promise<Record<string, Buffer>> {
  if (process.platform !== 'linux') return {};
  const library = (await listLibraries(node, source)).libraries.find((file) => basename(file) === LIBATOMIC);
  if (library === undefined) return {};
  const program = readFileSync(node);
  if (!addRunPath(program))
    throw new EngineError('refused', `The Node build at ${node} cannot be added to a recovery kit.`, {
      hint: 'Run Blackstart with an official 64-bit build of Node, or add --no-program.',
    });
  return { node: program, [LIBATOMIC]: readFileSync(library) };
}

/**
 * Edits the executable in place, so that nothing in it moves: the path replaces an unused symbol name, and its entry
 * replaces the one that only debuggers use. An existing run path is kept, such as that of a Node from another kit.
 * @returns Whether the executable now has a run path.
 */
function addRunPath(elf: Buffer): boolean {
  if (!elf.subarray(0, ELF_64_LITTLE_ENDIAN.length).equals(ELF_64_LITTLE_ENDIAN)) return false;
  const segments = readSegments(elf);
  const dynamic = segments.find(({ type }) => type === SEGMENT.dynamic);
  if (dynamic === undefined) return false;
  const entries = Array.from({ length: dynamic.size / DYNAMIC_ENTRY_BYTES }, (_, index) => {
    const offset = dynamic.offset + index * DYNAMIC_ENTRY_BYTES;
    return { offset, tag: readWord(elf, offset), value: readWord(elf, offset + 8) };
  });
  if (entries.some(({ tag }) => tag === TAG.runpath || tag === TAG.rpath)) return true;

  const table = entries.find(({ tag }) => tag === TAG.stringTable);
  const tableSize = entries.find(({ tag }) => tag === TAG.stringTableSize);
  const spare = entries.find(({ tag }) => tag === TAG.debug);
  if (table === undefined || tableSize === undefined || spare === undefined) return false;
  const loaded = segments.findLast(({ type, address }) => type === SEGMENT.load && address <= table.value);
  if (loaded === undefined) return false;
  const start = loaded.offset + table.value - loaded.address;
  const strings = elf.subarray(start, start + tableSize.value);
  const position = strings.indexOf(SPARE_STRING);
  if (position === -1) return false;
  strings.write('$ORIGIN\0', position);
  elf.writeBigUInt64LE(BigInt(TAG.runpath), spare.offset);
  elf.writeBigUInt64LE(BigInt(position), spare.offset + 8);
  return true;
}

/** The offsets are those of `Elf64_Ehdr` and `Elf64_Phdr` in elf(5). */
function readSegments(elf: Buffer): { type: number; offset: number; address: number; size: number }[] {
  return Array.from({ length: elf.readUInt16LE(56) }, (_, index) => {
    const header = readWord(elf, 32) + index * elf.readUInt16LE(54);
    return {
      type: elf.readUInt32LE(header),
      offset: readWord(elf, header + 8),
      address: readWord(elf, header + 16),
      size: readWord(elf, header + 32),
    };
  });
}

const readWord = (elf: Buffer, offset: number): number => Number(elf.readBigUInt64LE(offset));
