/**
 * A live run does not accept approvals from an answers file, so the approvers' passphrases are typed into a terminal.
 */
import { stripVTControlCharacters } from 'node:util';
import { spawn } from '@lydell/node-pty';
import { BLACKSTART } from '../integration/command-line.ts';
import { asLabAccount } from './lab-account.ts';
import type { LabPerson, RehearsalPlace } from './rehearsal.ts';

const LIMIT_MS = 900_000;
const SILENCE_MS = 5_000;

/**
 * Resumes the last run and returns the exit code. The first listed person approves, and any other prompt is cancelled
 * with Ctrl+C.
 */
export function approveAtTerminal(
  room: RehearsalPlace,
  people: readonly LabPerson[],
  options: readonly string[],
  env: Readonly<Record<string, string>>,
): Promise<{ status: number; stderr: string }> {
  const [program, ...words] = asLabAccount([BLACKSTART, 'resume', 'last', ...options]);
  const terminal = spawn(program, words, { env: { ...env, NO_COLOR: '1' }, cwd: room.folder, cols: 200, rows: 50 });
  const replies = [
    { question: 'Approved by (number or name', reply: '1' },
    { question: '(l for ', reply: '' }, // Enter starts a stage.
    ...people.map(({ name, credentialEnv }) => ({
      question: `Passphrase for ${name}: `,
      reply: env[credentialEnv] ?? '',
    })),
  ];
  let shown = '';
  const limit = setTimeout(() => terminal.kill(), LIMIT_MS);
  const silence = setTimeout(() => {
    if (/[:?>] $/u.test(stripVTControlCharacters(shown))) terminal.write('\u0003');
  }, SILENCE_MS);
  terminal.onData((text) => {
    silence.refresh();
    shown += text;
    const asked = replies.find(({ question }) => shown.includes(question));
    if (asked === undefined) return;
    shown = '';
    terminal.write(`${asked.reply}\r`);
  });
  return new Promise((resolve) => {
    terminal.onExit(({ exitCode }) => {
      clearTimeout(silence);
      clearTimeout(limit);
      resolve({ status: exitCode, stderr: shown });
    });
  });
}
