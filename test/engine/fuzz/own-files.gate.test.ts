/** Fuzzes user-written files: system files, scenarios, settings and imported pages. */
import { hash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { EngineError } from '../../../electron/contract/errors.ts';
import { fillScenario } from '../../../electron/contract/scenario/fill-scenario.ts';
import { parseEnvFile } from '../../../electron/engine/base/files/env-file.ts';
import { readComposeServices } from '../../../electron/engine/sandbox/application/compose-services.ts';
import { MissingPrerequisiteError } from '../../../electron/engine/sandbox/throwaway-host.ts';
import { parseScenario } from '../../../electron/engine/recovery/tabletop/scenario/parse-scenario.ts';
import { writeScenario } from '../../../electron/engine/recovery/tabletop/scenario/write-scenario.ts';
import { lintDraft } from '../../../electron/engine/runbooks/format/lint.ts';
import { withExposedParams } from '../../../electron/engine/recovery/prepare/open-values.ts';
import { readTemplate } from '../../../electron/engine/features/system-plan/templates/templates.ts';
import { damaged, fuzz, STRAY_VALUE, withOtherValue, YAML_MARKS } from '../../support/fuzz.ts';
import { importPlan } from '../../support/import-plan.ts';
import { makeBench } from '../../support/probe.ts';
import { parseRunbook } from '../../../electron/engine/runbooks/format/parse.ts';

const NOW = new Date('2027-01-01');
const bench = makeBench();
afterAll(() => bench.remove());

const withSystem = (text: string, system: Buffer | null) =>
  parseRunbook(Buffer.from(text), 'own.runbook.md', (file) => (file === 'system.yaml' ? system : null));

it.each(['postgres', 'wordpress', 'compose'])('a corrupt system file gives readable errors: %s', (name) => {
  const { text, system } = readTemplate(name);
  expect(withSystem(text, Buffer.from(system)).runbook).not.toBeNull();
  const names = (system.match(/(?<=^ {2})\w+(?=:)/gmu) ?? []).flatMap((one) => [one, `'{{${one}}}'`]);
  const inputs = fc.oneof(damaged(Buffer.from(system), YAML_MARKS), withOtherValue(system, names));
  return fuzz(inputs, { rounds: 10 }, (bytes) => {
    const { runbook, draft, findings } = withSystem(text, bytes);
    expect(runbook === null).toBe(findings.some(({ severity }) => severity === 'error'));
    for (const { message, fix } of [...findings, ...(draft === null ? [] : lintDraft(draft, NOW))])
      expect(`${message} ${fix}`).not.toMatch(/\bundefined\b|\[object /u);
    if (runbook !== null) expect(JSON.stringify(withExposedParams(runbook).steps)).not.toMatch(STRAY_VALUE);
  });
});

/** Whitespace in titles and questions is collapsed on save. */
const withPlainBlanks = (scenario: object): string =>
  JSON.stringify(scenario, (_, value: unknown) => (typeof value === 'string' ? value.replace(/\s+/gu, ' ') : value), 1);

it('a corrupt scenario is rejected, or can be filled in and round-trips through a save', () => {
  const whole = readFileSync(new URL('../../../runbooks/scenarios/ransomware.scenario.md', import.meta.url), 'utf8');
  const sample = whole
    .split(/^(?=## \d)/mu)
    .slice(0, 3)
    .join('');
  expect(parseScenario(sample).injects).toHaveLength(2);
  const words = [
    '\n# ',
    '\n## ',
    '\n### ',
    '\n- ',
    '{{',
    '}}',
    '{',
    '}',
    '|',
    '\\',
    '<!--',
    '-->',
    '\nFor: ',
    ':',
    '\n```\n',
  ];
  return fuzz(damaged(Buffer.from(sample), words), { rounds: 60, refusals: [EngineError] }, (bytes) => {
    const scenario = parseScenario(bytes.toString());
    expect(JSON.stringify(fillScenario(scenario, {}))).not.toMatch(STRAY_VALUE);
    const readAgain = () => parseScenario(writeScenario(scenario));
    expect(readAgain).not.toThrow();
    expect(withPlainBlanks(readAgain())).toBe(withPlainBlanks(scenario));
  });
});

it('a corrupt Compose file is parsed or rejected', () => {
  const sample = `x-base: &base { restart: always }
services:
  web:
    <<: *base
    image: "wiki:\${TAG:-\${OLD}}"
    command: serve --name "a b"
    environment: [A=1, B]
    env_file: .env
    ports: ["80:80/tcp", { target: 443 }]
    volumes: ["./data:/data:ro"]
    depends_on: { db: { condition: service_healthy } }
  db: { image: postgres, environment: { C: 2 } }
`;
  const read = (bytes: Buffer) => {
    const file = join(bench.folder, 'compose.yaml');
    writeFileSync(file, bytes);
    return readComposeServices({ file, sha256: hash('sha256', bytes) }, new Map());
  };
  expect(read(Buffer.from(sample))).toHaveLength(2);
  const inputs = fc.oneof(damaged(Buffer.from(sample), [...YAML_MARKS, '$', '${']), withOtherValue(sample));
  return fuzz(inputs, { rounds: 60, refusals: [MissingPrerequisiteError] }, (bytes) =>
    expect(JSON.stringify(read(bytes))).not.toMatch(STRAY_VALUE),
  );
});

describe('a .env', () => {
  it('round-trips any quoted value', () => {
    const values = fc.string({ unit: fc.constantFrom(...'an"$#= \né', '\\\\', '\\n', '\nB=') });
    return fuzz(values, { rounds: 100 }, (value) => {
      const text = `A='${value}' # one\r\nexport C="${value.replace(/["\\$]/gu, '\\$&')}"\n`;
      expect(Object.fromEntries(parseEnvFile(Buffer.from(text)))).toEqual({ A: value, C: value });
    });
  });

  it('keeps a key that precedes the corruption', () =>
    fuzz(damaged(Buffer.from('A=1 # one\nexport B="two\\n"\nC=\'3\n4\'\n'), [...'"\'\\=#']), { rounds: 100 }, (bytes) =>
      expect(parseEnvFile(Buffer.concat([Buffer.from('APP_KEY=base64:c2VjcmV0=\n'), bytes])).get('APP_KEY')).toBe(
        'base64:c2VjcmV0=',
      ),
    ));
});

it('a corrupt page with logins is imported as a valid runbook and system file, or rejected', () => {
  const sample =
    '# Wiki\n\n## Restore\n\n```sh\nssh -p 2222 root@db.example\ncd /srv\nsystemctl stop wiki\nexit\nssh web.example\ntar -xf "$COPY"\n```\n';
  const file = join(bench.folder, 'wiki.md');
  return fuzz(
    damaged(Buffer.from(sample), [...'"\'@:$|;-', '{{', '\nexit\n']),
    { rounds: 20, refusals: [EngineError] },
    async (bytes) => {
      writeFileSync(file, bytes);
      await importPlan({ path: file });
    },
  );
});
