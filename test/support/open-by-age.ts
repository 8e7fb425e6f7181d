/**
 * Decrypts an age file using only the `age` program, which runs in a pseudo-terminal because it only reads passphrases
 * from a TTY.
 */
import { spawn } from '@lydell/node-pty';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Returns the decrypted content parsed as JSON. Rejects with the output of `age` if decryption fails. */
export async function openedByAge(file: string, passphrase: string): Promise<unknown> {
  const folder = mkdtempSync(join(tmpdir(), 'age-'));
  const out = join(folder, 'opened.json');
  try {
    const said = await runOnTerminal(['age', '-d', '-o', out, file], passphrase);
    if (said.status !== 0) throw new Error(`age: ${said.text}`);
    return JSON.parse(readFileSync(out, 'utf8'));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Types `line` when the program shows a prompt. */
export async function runOnTerminal(
  [program = '', ...argv]: readonly string[],
  line: string,
): Promise<{ status: number; text: string }> {
  const terminal = spawn(program, argv, { env: { PATH: process.env['PATH'] ?? '', TERM: 'dumb' } });
  let text = '';
  let asked = false;
  terminal.onData((data) => {
    text += data;
    if (!asked && /passphrase/iu.test(text)) {
      asked = true;
      terminal.write(`${line}\r`);
    }
  });
  return new Promise((resolve) => terminal.onExit(({ exitCode }) => resolve({ status: exitCode, text })));
}
