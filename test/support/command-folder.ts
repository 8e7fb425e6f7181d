/** A temporary folder for CLI tests, with runbooks and files next to a data folder. Both are removed at the end. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { ErrorEnvelope } from '../../electron/contract/errors.ts';
import { blackstart, toResult, type CommandResult } from '../integration/command-line.ts';
import { callCommand } from './call-command.ts';

export interface CommandFolder {
  folder: string;
  data: string;
  /** @returns the path of the file */
  write(name: string, text: string): string;
  /** Runs the CLI in-process in this folder, using its data folder. This avoids half a second of process startup. */
  run(...argv: string[]): Promise<CommandResult>;
  /** Like `run`, but in a separate process, for tests that depend on its exit code, arguments or locks. */
  start(...argv: string[]): Promise<CommandResult>;
  remove(): void;
}

/** @param env environment variables for the CLI, in addition to PATH */
export function commandFolder(env: Readonly<Record<string, string>> = {}): CommandFolder {
  const folder = mkdtempSync(join(tmpdir(), 'cli-'));
  const data = join(folder, 'data');
  const place = { cwd: folder, env: { PATH: process.env['PATH'] ?? '', ...env } };
  return {
    folder,
    data,
    write: (name, text) => {
      writeFileSync(join(folder, name), text);
      return join(folder, name);
    },
    run: async (...argv) => toResult(await callCommand(place, ...argv, '--data-dir', data)),
    start: (...argv) => blackstart([...argv, '--data-dir', data], place),
    remove: () => rmSync(folder, { recursive: true, force: true }),
  };
}

/** Parses the JSON error, which is the last line on stderr, after any progress output. */
export function errorOf({ stderr }: Pick<CommandResult, 'stderr'>): ErrorEnvelope {
  return z.object({ error: ErrorEnvelope }).parse(JSON.parse(stderr.trim().split('\n').at(-1) ?? '')).error;
}

/** Returns a runbook with minimal front matter. `more` holds extra front matter lines. */
export function wikiRunbook(body: string, more = ''): string {
  return `---
blackstart: 1
id: wiki-restore
title: Bring the wiki back
system: wiki
owner: platform
reviewed: 2026-10-01
severity: high
scenario: The wiki's server is gone.
targets: { rto: 1h }
${more}---

${body}`;
}

/** A `run` step without `modes` of its own runs unconfined in a rehearsal. */
export function wikiStep(id: string, fields: string): string {
  const isUnconfined = /^kind: run$/mu.test(fields) && !/^modes:/mu.test(fields);
  const yaml = isUnconfined ? `${fields}\nmodes: { rehearsal: run }` : fields;
  return `\n### ${id}\n\nProse.\n\n\`\`\`yaml step\nid: ${id}\nbudget: 1m\n${yaml}\n\`\`\`\n`;
}
