/** A system file with one runbook, in a folder of a test. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';

const HEAD = { blackstart: 1, system: 'shop' };

export function systemText(fields: object): string {
  return stringify({ ...HEAD, title: 'Web shop', owner: 'platform', reviewed: '2026-10-01', ...fields });
}

/** @param steps each becomes a heading with its block @param more Markdown below them */
export function runbookText(id: string, steps: readonly object[], front: object = {}, more = ''): string {
  const matter = stringify({ ...HEAD, id, title: id, severity: 'high', scenario: 'The shop is down.', ...front });
  const blocks = steps.map(
    (step, index) => `### Step ${index + 1}\n\n\`\`\`yaml step\n${JSON.stringify(step)}\n\`\`\`\n`,
  );
  return `---\n${matter}---\n## Steps\n\n${blocks.join('\n')}\n${more}`;
}

/** @param runbooks the text of each by its id */
export function writeSystem(folder: string, fields: object, runbooks: Readonly<Record<string, string>>): string {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'system.yaml'), systemText(fields));
  for (const [id, text] of Object.entries(runbooks)) writeFileSync(join(folder, `${id}.runbook.md`), text);
  return folder;
}

/** A check that must pass, unless its fields say otherwise. */
export function checkText(fields: { id: string } & Record<string, unknown>): string {
  const block = { title: fields.id, severity: 'blocker', expires: '1d', ...fields };
  return `\`\`\`yaml check\n${JSON.stringify(block)}\n\`\`\`\n\n`;
}
