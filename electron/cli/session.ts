/** Per-command context that provides path resolution, access to the data folder and terminal output. */
import { existsSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, resolve } from 'node:path';
import { z } from 'zod';
import { EngineError } from '../contract/errors.ts';
import { SIZE_LIMITS } from '../contract/limits.ts';
import type { Paper } from '../engine/base/document/paper.ts';
import { systemClock } from '../engine/base/platform/clock.ts';
import { findDataDir } from '../engine/base/platform/data-dir.ts';
import { defaultRunbookDirs, type DataFolderOptions } from '../engine/data-folder/open/folder-options.ts';
import type { DataFolder } from '../engine/data-folder/open/open-data-folder.ts';
import type { DataFolderReader } from '../engine/data-folder/open/read-data-folder.ts';
import { readTextFile, readNamedFile } from '../engine/base/files/read-text-file.ts';
import { findInstallation, type Installation } from '../engine/base/tool/installation.ts';
import { storedPassphrasePath } from '../engine/audit-log/credentials/credential-file-format.ts';
import { findNamedDataFolder, formatOwnCommand } from './own-command.ts';
import { createCredentialPrompt } from './credential-prompt.ts';
import { askSecret, readNamedSecret, type SecretInputOptions } from './secret-input.ts';
import { createTerminal, type ProcessContext, type Terminal } from './terminal.ts';
import { parseTypedPath } from '../engine/base/files/typed-path.ts';
import { attempt } from '../engine/base/platform/attempt.ts';

const Options = z.looseObject({
  json: z.boolean().optional(),
  jsonLines: z.boolean().optional(),
  dataDir: z.string().optional(),
  runbooks: z.array(z.string()).default([]),
  devicePassphraseEnv: z.string().optional(),
  devicePassphraseFile: z.string().optional(),
  vaultPassphraseEnv: z.string().optional(),
  vaultPassphraseFile: z.string().optional(),
});

/** A session that cannot open the data folder by itself, and therefore does not load the engine. */
export interface BasicSession {
  readonly io: ProcessContext;
  readonly terminal: Terminal;
  readonly installation: Installation;
  readonly dataDir: string;
  /** Resolves a path against the caller's working directory. */
  path(named: string): string;
  /** Like `path`, for a path entered at a prompt, which no shell has expanded or unquoted. */
  typedPath(typed: string): string;
  /** Formats a command that the user can paste, using the same data and runbook folders. */
  command(args: readonly string[], launcher?: string): string;
  /**
   * Reads a user-supplied file. Throws EngineError `not-found` if it is unreadable, or `refused` if it exceeds
   * `largest` bytes.
   */
  read(named: string, largest: number): Uint8Array;
  /**
   * Reads a user-supplied file as text, detecting its encoding. Throws EngineError `refused`, with the line number, if
   * it is not text.
   */
  readText(named: string): string;
  /**
   * Reads the device key passphrase from the options or a prompt. Returns null if there is no terminal to prompt in.
   */
  devicePassphrase(): Promise<Uint8Array | null>;
  readonly folderOptions: DataFolderOptions;
  /** Closes `opened` when the command ends. */
  keep<T extends Closable>(opened: T): T;
  close(): Promise<void>;
}

interface Closable {
  close(): Promise<void> | void;
}

export interface Session extends BasicSession {
  /**
   * Opens the data folder for reading, without the lock. It only writes to update the index and to remove restored data
   * left by a killed process.
   */
  reader(): DataFolderReader;
  /** Opens the data folder for writing, and holds the lock until the command exits. */
  writer(): DataFolder;
  /**
   * Stops `writer` from holding the lock. Intended for restore tests and checks, which can take hours and only append.
   * They still cannot start while a run or another command holds the lock.
   */
  shareFolder(): void;
  /**
   * Like `writer`, but also tries to unlock the device key, for commands that sign. If the key stays locked, a warning
   * goes to stderr and the command continues. Only operations that require a signature fail, with `waiting`.
   */
  signing(): Promise<DataFolder>;
  /**
   * Renders and signs a page, without the lock, so it also works during a run in another process. If the key stays
   * locked or the folder is not writable, a warning goes to stderr and the page says that it is unsigned.
   */
  exportPaper(paper: Paper): Promise<string>;
}

export function openSession(io: ProcessContext, given: unknown): BasicSession {
  const options = Options.parse(given);
  const terminal = createTerminal(io, options.json === true || options.jsonLines === true);
  const installation = findInstallation();
  const path = (named: string): string => resolve(io.cwd, named);
  const typedPath = (typed: string): string => path(parseTypedPath(typed, homedir()));
  const dataDir = findDataDir(options.dataDir === undefined ? undefined : path(options.dataDir), {
    platform: process.platform,
    env: { ...io.env },
    home: homedir(),
    cwd: io.cwd,
  });
  const file = fileInTheWay(dataDir);
  if (file !== null)
    throw new EngineError('usage', `Cannot use ${dataDir} as the data folder because ${file} is a file.`, {
      hint: 'Specify a folder with --data-dir or BLACKSTART_DATA.',
    });
  const { devicePassphraseEnv, devicePassphraseFile, vaultPassphraseEnv, vaultPassphraseFile } = options;
  const device: SecretInputOptions = { env: devicePassphraseEnv, file: devicePassphraseFile };
  const stored = storedPassphrasePath(dataDir);
  const fallback = vaultPassphraseEnv === undefined && existsSync(stored) ? stored : undefined;
  const vault: SecretInputOptions = { env: vaultPassphraseEnv, file: vaultPassphraseFile ?? fallback };
  const folders = [
    ...(findNamedDataFolder(io) === undefined ? [] : ['--data-dir', dataDir]),
    ...options.runbooks.flatMap((dir) => ['--runbooks', path(dir)]),
  ];
  const command = (args: readonly string[], launcher = installation.launcher): string =>
    formatOwnCommand(io, launcher, [...args, ...folders]);
  const caller = { io, path };
  const open: Closable[] = [];
  const folderOptions: DataFolderOptions = {
    dataDir,
    runbookDirs:
      options.runbooks.length === 0 ? defaultRunbookDirs(installation.runbooks, dataDir) : options.runbooks.map(path),
    withKit: options.runbooks.length === 0, // With --runbooks, only the specified folders are used.
    clock: systemClock(),
    nodePath: installation.node,
    launcher: installation.launcher,
    env: io.env,
    base: io.cwd,
    askVaultPassphrase: createCredentialPrompt(vault, dataDir, { io, path, terminal }),
  };
  const devicePassphrase = async (): Promise<Uint8Array | null> =>
    (await readNamedSecret(device, 'The device key passphrase', caller)) ??
    askSecret(io, 'Device key passphrase (Enter to skip): ');
  return {
    io,
    terminal,
    installation,
    path,
    typedPath,
    command,
    dataDir,
    folderOptions,
    devicePassphrase,
    read: (named, largest) => readNamedFile(path(named), largest, named),
    readText: (named) => readTextFile(path(named), { largest: SIZE_LIMITS.text, name: named, pipes: true }).text,
    keep: (opened) => {
      open.push(opened);
      return opened;
    },
    close: async () => {
      for (const opened of open.reverse()) await opened.close();
    },
  };
}

/** Returns the file that occupies the path of this folder or one of its parents, or null if there is none. */
function fileInTheWay(folder: string): string | null {
  const state = attempt(() => statSync(folder));
  if (state !== null) return state.isDirectory() ? null : folder;
  return dirname(folder) === folder ? null : fileInTheWay(dirname(folder));
}
