/** Writes a system file with one runbook to a test folder. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';

const HEAD = { blackstart: 1, system: 'shop' };

export function systemText(fields: object): string {
  return stringify({ ...HEAD, title: 'Web shop', owner: 'platform', reviewed: '2026-10-01', ...fields });
}

/**
 * @param steps each step becomes a heading with a step block
 * @param more Markdown to append after the steps
 */
export function runbookText(id: string, steps: readonly object[], front: object = {}, more = ''): string {
  const matter = stringify({ ...HEAD, id, title: id, severity: 'high', scenario: 'The shop is down.', ...front });
  const blocks = steps.map(
    (step, index) => `### Step ${index + 1}\n\n\`\`\`yaml step\n${JSON.stringify(step)}\n\`\`\`\n`,
  );
  return `---\n${matter}---\n## Steps\n\n${blocks.join('\n')}\n${more}`;
}

/** @param runbooks runbook texts keyed by ID */
export function writeSystem(folder: string, fields: object, runbooks: Readonly<Record<string, string>>): string {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'system.yaml'), systemText(fields));
  for (const [id, text] of Object.entries(runbooks)) writeFileSync(join(folder, `${id}.runbook.md`), text);
  return folder;
}

/** Returns a check block, which is a blocker unless `fields` overrides that. */
export function checkText(fields: { id: string } & Record<string, unknown>): string {
  const block = { title: fields.id, severity: 'blocker', expires: '1d', ...fields };
  return `\`\`\`yaml check\n${JSON.stringify(block)}\n\`\`\`\n\n`;
}
