/**
 * Implements `blackstart drill tool …`, the tools that let the demo run without external dependencies. Each tool prints
 * one JSON document or the rows of a query, and throws an `EngineError` on failure.
 */
import { mkdirSync, readFileSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { parseArgs } from 'node:util';
import { errorMessage } from '../../../contract/error-message.ts';
import { EngineError } from '../../../contract/errors.ts';
import { shopScript } from './shop-data.ts';
import { createDatabase, installDatabase, queryDatabase } from './shop-database.ts';
import { RELEASED_NAME_OPTION } from './released.ts';
import { openValue } from './seal-value.ts';
import { removeFinalNewline } from '../../base/files/final-newline.ts';
import { serveProgram, stopService, readServiceAddress, type ServiceFiles } from './serve-program.ts';

type Options = (name: string) => string;
interface Tool {
  /** Names of the required options. */
  needs: readonly string[];
  /** Maps an option to its former name, which is still accepted. */
  formerNames?: Readonly<Record<string, string>>;
  run: (option: Options, print: (text: string) => void) => Promise<void>;
}

const SERVICE = ['program', 'database', 'certificate', 'key', 'master-key-file', 'state'] as const;

export const DEMO_TOOLS: Readonly<Record<string, Tool>> = {
  'make-database': {
    needs: ['file', 'until', 'master-key-file'],
    run: makeDatabaseFile,
  },
  restore: {
    needs: ['backup', 'identity-file', 'to'],
    run: restoreBackup,
  },
  query: {
    needs: ['database', 'sql'],
    run: async (option, print) => {
      print(await queryDatabase(option('database'), option('sql')));
    },
  },
  'open-credential': {
    needs: ['database', 'name', 'master-key-file'],
    formerNames: { name: RELEASED_NAME_OPTION },
    run: openCredential,
  },
  unpack: { needs: ['image', 'to'], run: unpack },
  serve: {
    needs: SERVICE,
    run: async (option, print) => serveProgram(serviceFiles(option), print),
  },
  where: {
    needs: ['state'],
    run: async (option, print) => {
      print(json(readServiceAddress(option('state'))));
    },
  },
  stop: {
    needs: ['state', 'ca'],
    run: async (option, print) => {
      print(json({ service: await stopService(option('state'), option('ca')) }));
    },
  },
};

function json(value: unknown): string {
  return `${JSON.stringify(value)}\n`;
}

/** @param argv The arguments after `drill tool`: the tool name and its options. */
export async function runDemoTool(argv: readonly string[], print: (text: string) => void): Promise<void> {
  const [name = '', ...rest] = argv;
  const tool = DEMO_TOOLS[name];
  if (tool === undefined)
    throw new EngineError('usage', `Unknown demo tool "${name}".`, {
      hint: `Use one of: ${Object.keys(DEMO_TOOLS).join(', ')}.`,
    });
  const values = readOptions(name, tool, rest);
  await tool.run((option) => values[option] ?? '', print);
}

function readOptions(name: string, tool: Tool, rest: readonly string[]): Partial<Record<string, string>> {
  const { needs, formerNames = {} } = tool;
  const accepted = [...needs, ...Object.values(formerNames)];
  const options = Object.fromEntries(accepted.map((option) => [option, { type: 'string' as const }]));
  const usage = {
    hint: `Usage: blackstart drill tool ${name} ${needs.map((option) => `--${option} …`).join(' ')}`,
  };
  try {
    const { values } = parseArgs({ args: [...rest], options, strict: true, allowPositionals: false });
    for (const [option, former] of Object.entries(formerNames)) values[option] ??= values[former];
    const missing = needs.filter((option) => values[option] === undefined);
    if (missing.length > 0)
      throw new EngineError('usage', `Demo tool ${name} requires --${missing.join(', --')}.`, usage);
    return values;
  } catch (cause) {
    if (cause instanceof EngineError) throw cause;
    throw new EngineError('usage', `${errorMessage(cause)}.`, { ...usage, cause });
  }
}

function readInput(path: string, what: string): Buffer {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true)
    throw new EngineError('not-found', `No ${what} was found at ${path}.`, {
      hint: 'To recreate the sample data, run: blackstart demo --fresh',
    });
  return readFileSync(path);
}

function readKey(path: string): Uint8Array {
  return removeFinalNewline(readInput(path, 'master key'));
}

async function makeDatabaseFile(option: Options, print: (text: string) => void): Promise<void> {
  const until = Date.parse(option('until'));
  if (Number.isNaN(until))
    throw new EngineError('usage', `Invalid time for --until: ${option('until')}.`, {
      hint: 'Use the format 2026-04-25T14:30:00Z.',
    });
  await createDatabase(option('file'), shopScript(until, readKey(option('master-key-file'))));
  print(json({ file: option('file') }));
}

async function restoreBackup(option: Options, print: (text: string) => void): Promise<void> {
  const { Decrypter } = await import('age-encryption'); // Imported lazily, because it is large and only this tool needs it.
  const decrypter = new Decrypter();
  const identity = readInput(option('identity-file'), 'identity')
    .toString('utf8')
    .split('\n')
    .find((line) => line.startsWith('AGE-SECRET-KEY-'));
  if (identity === undefined)
    throw new EngineError('refused', `${option('identity-file')} does not contain an age identity.`, {
      hint: 'Use a file with a line that starts with AGE-SECRET-KEY-.',
    });
  decrypter.addIdentity(identity.trim());
  const sealed = readInput(option('backup'), 'backup');
  const content = await decrypter.decrypt(sealed).catch((cause: unknown) => {
    throw new EngineError('bad', `Failed to decrypt the backup: ${errorMessage(cause)}.`, {
      hint: 'The backup is corrupt or was encrypted for a different identity.',
      cause,
    });
  });
  mkdirSync(dirname(option('to')), { recursive: true });
  const restored = await installDatabase(option('to'), content);
  print(json(restored));
}

async function openCredential(option: Options, print: (text: string) => void): Promise<void> {
  // Columns are read by position, because the second one has a different name in databases from earlier releases.
  const rows = await queryDatabase(option('database'), 'SELECT * FROM credentials');
  const found = rows
    .split('\n')
    .map((row) => row.split('\t'))
    .find(([, name]) => name === option('name'));
  const sealed = found?.[2];
  if (sealed === undefined)
    throw new EngineError('not-found', `The credential "${option('name')}" was not found in this database.`, {
      hint: 'Specify a name from the credentials table.',
    });
  const plain = openValue(sealed, readKey(option('master-key-file')));
  const length = plain.length;
  plain.fill(0);
  const nameField = option(RELEASED_NAME_OPTION) === '' ? 'name' : RELEASED_NAME_OPTION;
  print(json({ [nameField]: option('name'), opened: true, bytes: length }));
}

async function unpack(option: Options, print: (text: string) => void): Promise<void> {
  const { unpackImage } = await import('./oci-layout.ts');
  mkdirSync(option('to'), { recursive: true });
  print(json(await unpackImage(option('image'), option('to'))));
}

function serviceFiles(option: Options): ServiceFiles {
  return {
    program: option('program'),
    database: option('database'),
    certificate: option('certificate'),
    key: option('key'),
    masterKey: option('master-key-file'),
    state: option('state'),
  };
}
