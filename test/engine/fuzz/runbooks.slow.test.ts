import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { EngineError } from '../../../electron/contract/errors.ts';
import { lintDraft } from '../../../electron/engine/runbooks/format/lint.ts';
import { fillTemplate, parseTemplate, variablesIn } from '../../../electron/engine/base/shell/template.ts';
import { damaged, fuzz, oneDamaged, withOtherValue, YAML_MARKS } from '../../support/fuzz.ts';
import { parse } from '../runbooks/format/compose.ts';

const RUNBOOK = readFileSync(new URL('../../fixtures/runbooks/every-block.runbook.md', import.meta.url), 'utf8');
const WORDS = [...YAML_MARKS, 'id: a\n', '"": 1\n', '? ', '!!int ', '```yaml step\n', '\n### '];
const NAMES = [...new Set(RUNBOOK.match(/(?<=^(?:id|kind): ).+/gmu))];

function judge(bytes: Buffer): void {
  const { runbook, draft, findings } = parse(bytes);
  const lines = bytes.toString('latin1').split(/\r\n?|\n/u).length;
  expect(runbook === null).toBe(findings.some(({ severity }) => severity === 'error'));
  for (const finding of [...findings, ...(draft === null ? [] : lintDraft(draft, new Date('2026-11-01')))]) {
    const { line, column, message, fix } = finding;
    expect(line >= 1 && line <= lines && column >= 1, JSON.stringify(finding)).toBe(true);
    expect(`${message} ${fix}`).not.toMatch(/\bundefined\b|\[object /u);
  }
}

describe('a corrupt runbook gives a readable error with a file position', () => {
  it('if it ends at the start of a block', () => judge(Buffer.from(`${RUNBOOK}\n### Last\n\n\`\`\`yaml step`)));

  it('with any bytes changed', () => fuzz(damaged(Buffer.from(RUNBOOK), WORDS), { rounds: 25 }, judge));

  it('with a valid YAML block that has a value of the wrong type', () =>
    fuzz(withOtherValue(RUNBOOK, NAMES), { rounds: 30 }, judge));
});

describe('a corrupt template', () => {
  const samples = ['pg://{{host}}:{{scratch.pg.port}}/{{{{x}}', '--key={{secret_file:key}} {{run_dir}}/{{a}}{{b}}'];

  it('is rejected, or round-trips through its parts with every variable substituted', () =>
    fuzz(
      oneDamaged(samples.map((sample) => Buffer.from(sample)).entries(), ['{{', '}}', '{', '}', '.', ':']),
      { rounds: 300, refusals: [EngineError] },
      ([, bytes]) => {
        const text = bytes.toString();
        const parsed = parseTemplate(text);
        const values = Object.fromEntries(variablesIn(text).map((name) => [name, `{{${name}}}`]));
        if (!parsed.ok) expect(text.startsWith('{{', parsed.fault.offset)).toBe(true);
        else {
          const parts = parsed.parts.map((part) =>
            'name' in part ? `{{${part.name}}}` : part.literal.replace('{{', '{{{{'),
          );
          expect(parts.join('')).toBe(text);
        }
        expect(fillTemplate(text, values, { in: 'argv' })).toBe(text.replaceAll('{{{{', '{{'));
      },
    ));
});
