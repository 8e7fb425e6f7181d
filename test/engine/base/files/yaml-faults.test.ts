/** Tests common mistakes that YAML parses differently than intended. Each error must give the line and the fix. */
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { BLOCKS, Contacts } from '../../../../electron/contract/runbook.ts';
import { FrontMatter } from '../../../../electron/contract/front-matter.ts';
import { Day, Duration, Id, Name, Period, Size, Timestamp } from '../../../../electron/contract/scalars.ts';
import { HotWash } from '../../../../electron/contract/after-action.ts';
import { exampleForField } from '../../../../electron/engine/base/files/example-value.ts';
import { parseYamlOrThrow, checkYaml } from '../../../../electron/engine/base/files/read-yaml.ts';
import { parseBlock } from '../../../../electron/engine/base/files/yaml-block.ts';
import { Answers, AnswersFile } from '../../../../electron/engine/recovery/run/manager/answers.ts';
import { validateBlock } from '../../../../electron/engine/base/files/validate.ts';

const Sample = z.strictObject({
  text: z.string().optional(),
  list: z.array(z.string()).optional(),
  flag: z.boolean().optional(),
  count: z.int().optional(),
  inner: z.strictObject({ name: z.string() }).optional(),
});

function faultIn(text: string): string {
  const read = checkYaml(Sample, text);
  if (read.ok) return `taken as ${JSON.stringify(read.value)}`;
  const [first] = read.faults;
  return `${first?.line ?? 0}: ${first?.message ?? ''} ${first?.fix ?? ''}`;
}

describe('a string that YAML would misread', () => {
  it.each([
    ['text: Gate #12 was shut\n', '1: "#12 was shut" is parsed as a comment', "'Gate #12 was shut'"],
    ['count: 1\ntext: #ops\n', '2: "#ops" is parsed as a comment', "'#ops'"],
    ['list: [a, Room #3]\ncount: 1\n', '1: "#3]" is parsed as a comment', 'Quote the entire value'],
    ['count: 1\ntext: +49711257\n', '2: text must be a string, but +49711257 is parsed as a number', '"+49711257"'],
    ['text: 1.10\n', '1: text must be a string, but 1.10', '"1.10"'],
    ['text: 0711257\n', '0711257 is parsed', '"0711257"'],
    ['flag: maybe\n', '1: flag must be true or false', 'flag: '],
    ['text: Note: it is late\n', '1: The value contains ": "', "text: 'Note: it is late'"],
    ['list:\n  - Ann: she knows\n', '2: list.0 must be a string, but it contains ": "', '"Ann: she knows"'],
    ['inner:\n\tname: a\n', '2: This line is indented with a tab', 'spaces'],
    ['count: 1\ncount: 2\n', '2: Duplicate field: count', 'one of the two'],
    ['text: @ann\n', '1: A value that starts with @ must be quoted', "text: '@ann'"],
    ['count: 1\ntext: "late\nflag: true\n', '2: A closing quote is missing', 'Add the closing quote'],
    ['count: many\n', '1: count must be a number', 'count: 1'],
    ['inner: Ann\n', '1: inner must be a mapping', 'inner: { name: Ann Smith }'],
    ['list: a\n', '1: list must be a list', 'list: [a]'],
    ['text:\ncount: 1\n', '1: text has no value', 'or remove the line. Example: text: some text'],
    ['txt: a\n', '1: Unknown field txt', 'Did you mean text?'],
    ['colour: a\n', '1: Unknown field colour', 'Valid fields: text, list, flag, count, inner.'],
    ['count: 1\ntext:late\n', '2: A space is missing after "text:"', 'text: late'],
    ['count: 1\ntext = late\nflag: true\n', '2: A field name must be followed by a colon', 'text: late'],
    ['count: 1\ninner\n  name: Ann\n', '2: A colon is missing after "inner"', 'inner:'],
    ['text: late\nand dark\n', '2: This line is not a field', 'two spaces more'],
    ['text: late\n  count: 1\n', '2: This line is indented differently from the other fields', 'same number of spaces'],
    [
      'inner:\n  name: Ann\n count: 1\n',
      '3: This line is indented differently from the other fields',
      'same number of spaces',
    ],
    ['inner:\nname: Ann\n', '2: Unknown field name. The preceding field inner has no value', 'two more spaces'],
    ["text: 'Ann's turn'\n", '1: Unexpected text follows the closing quote', "text: 'Ann''s turn'"],
    ['text: "Ann" Smith\n', '1: Unexpected text follows the closing quote', `text: '"Ann" Smith'`],
    ['text: - late\n', '1: A value that starts with - must be quoted', "text: '- late'"],
    ['text: * late\n', '1: A value that starts with * must be quoted', "text: '* late'"],
    ['text: *late* again\n', '1: The alias *late* is not allowed', 'quote it'],
    ['text: !late\n', '1: !late is parsed as a YAML tag', 'quote the value'],
    ['text: "C:\\data"\n', '1: This path is parsed incorrectly, because a backslash', "'C:\\data'"],
    ['text: "C:\\temp"\n', '1: This path is parsed incorrectly, because a backslash', "'C:\\temp'"],
    ['text: "a\\d"\n', '1: Invalid escape sequence: a backslash', "'a\\d'"],
    ['list: [a, {{b}}]\n', '1: A {{name}} placeholder must be quoted', "'{{b}}'"],
    ['inner: { name: Ann, Kim }\n', '1: The comma ends the value of name', "name: 'Ann, Kim'"],
    ['inner: {name:Ann}\n', '1: A space is missing after "name:"', 'name: Ann'],
    ['text: [late, dark]\n', '1: text must be a string, not a list', 'text: late; dark'],
    ['count: 1,200 rows\n', '1: count must be a number', 'count: 1200'],
    ['Text: a\n', '1: Unknown field Text', 'Did you mean text?'],
    ['late\n', '1: The YAML must be a mapping', 'text: some text'],
  ])('is reported with its line and a fix: %j', (text, says, fix) => {
    expect(faultIn(text)).toContain(says);
    expect(faultIn(text)).toContain(fix);
  });

  it.each([
    ['text: a word # a comment\n', 'a word'],
    ['text: restore #later\n', 'restore'],
    ['text: |\n  Gate #12\n', 'Gate #12\n'],
    ['text: "Gate #12"\n', 'Gate #12'],
    ['text:\u00a0Gate 12\n', 'Gate 12'],
    ['\u00a0text: a\n', 'a'],
    ['text: Wieder\u00adherstellung der Daten\n', 'Wiederherstellung der Daten'],
    ['text: 10:30\n', '10:30'],
    ['text: 2026-04-25\n', '2026-04-25'],
    ['text: yes\n', 'yes'],
    ['text: !!str 12\n', '12'],
    ['```yaml\ntext: a\n```\n', 'a'],
    ['text: Ann 👩‍💻\n', 'Ann 👩‍💻'],
  ])('is accepted if nothing is lost: %j', (text, value) => {
    expect(parseYamlOrThrow(Sample, text, 'a.yaml')).toEqual({ text: value });
  });

  it('names file, line and column', () => {
    expect(() => parseYamlOrThrow(Sample, 'text: a\ncount: b\nflag: c\n', 'a.yaml')).toThrow(
      expect.objectContaining({
        code: 'refused',
        message: expect.stringContaining('(and 1 more)'),
        at: { file: 'a.yaml', line: 2, column: 8 },
      }),
    );
    expect(parseYamlOrThrow(Sample, '', null)).toEqual({});
  });
});

describe('an invalid field value', () => {
  const Fields = z.strictObject({
    within: Duration.optional(),
    keeps: Period.optional(),
    size: Size.optional(),
    day: Day.optional(),
    at: Timestamp.optional(),
    id: Id.optional(),
    name: Name.optional(),
    kind: z.enum(['run', 'manual', 'notify', 'postgres-custom']).optional(),
  });

  it.each([
    ['within: 90 min', 'within: 90m'],
    ['within: 1h30', 'within: 1h30m'],
    ['within: 1.5 hours', 'within: 1h30m'],
    ['within: 90', 'within: 90s or 90m or 90h'],
    ['kind: notification', 'Did you mean notify?'],
    ['kind: PostgreSQL', 'Did you mean postgres-custom?'],
    ['keeps: 3 months', 'keeps: 3mo'],
    ['size: 200 mb', 'size: 200MB'],
    ['day: 25.4.2026', 'day: 2026-04-25'],
    ['day: 20260425', 'day: 2026-04-25'],
    ['day: 04/05/2026', 'day: 2026-05-04 or 2026-04-05'],
    ['at: 2026-04-25 14:30 UTC', "at: '2026-04-25T14:30:00Z'"],
    ['id: Wiki Restore', 'id: wiki-restore'],
    ['name: last-dump', 'name: last_dump'],
    ['kind: command', 'Did you mean run?'],
  ])('gets a suggested correction: %s', (text, meant) => {
    const read = validateBlock(Fields, parseBlock(text, { contentLine: 1, indent: 0 }));
    expect(read.ok ? null : read.findings[0]?.fix).toBe(meant.endsWith('?') ? meant : `Example: ${meant}`);
    const [field = ''] = meant.split(' or ');
    expect(meant.endsWith('?') || checkYaml(Fields, field).ok).toBe(true);
  });

  it('is accepted in a file if it has only one meaning', () => {
    const typed = '{ within: 30 min, keeps: 3 months, day: 25.4.2026 }';
    expect(parseYamlOrThrow(Fields, typed, null)).toEqual({ within: '30m', keeps: '3mo', day: '2026-04-25' });
    expect(parseYamlOrThrow(AnswersFile, 'install_packages: yes', null)).toEqual({ install_packages: true });
    expect(parseYamlOrThrow(Sample, 'flag: Off', null)).toEqual({ flag: false });
    const unclear = ["within: '90'", 'keeps: 3 M', 'day: 04/05/2026', 'id: Wiki Restore'];
    expect(unclear.filter((text) => checkYaml(Fields, text).ok)).toEqual([]);
  });

  it('gets a suggestion without homoglyphs', () => {
    const read = checkYaml(Fields, 'id: w\u0456ki');
    expect(read.ok ? null : read.faults[0]?.fix).toBe('Retype the value using ASCII letters.');
  });
});

describe('word processor punctuation in a command', () => {
  const rules = (text: string): [string, string, string][] =>
    parseBlock(text, { contentLine: 1, indent: 0 }).findings.map(({ rule, severity, fix }) => [rule, severity, fix]);

  it.each([
    ['run: [ls, “a b”]', 'warning', '"a b"'],
    ['run: [ls, ‘a’]', 'warning', "'a'"],
    ["run: [ls, 'a\u00a0b']", 'warning', 'a b'],
    ['run: [ls, –all]', 'error', '--all'],
    ['run: [ls, —all]', 'error', '--all'],
    ['run: [ls, –l]', 'error', '-l'],
    ["run: [bash, -c, 'ls –l /srv']", 'error', 'ls -l /srv'],
    ['verify: [{ stdout: { contains: “12” } }]', 'warning', '"12"'],
    ['path: /srv/a\u202fb', 'warning', '/srv/a b'],
  ])('is reported: %s', (text, severity, meant) => {
    expect(rules(text)).toEqual([['word-character', severity, `Use: ${meant}`]]);
  });

  it.each([
    'confirm: “Yes” – she said so',
    'title: Ann’s turn',
    "run: [notify, 'Ann’s turn – at last']",
    "verify: [{ stderr: { contains: 'cannot open ‘x’' } }]",
  ])('is accepted in prose and in program output: %s', (text) => {
    expect(rules(text)).toEqual([]);
  });
});

describe("a field's example value", () => {
  /** Yields the path of every field in a JSON Schema. */
  function* pathsOf(schema: unknown, path: readonly (string | number)[]): Generator<(string | number)[]> {
    if (typeof schema !== 'object' || schema === null || path.length > 4) return;
    const { properties, items, anyOf, oneOf } = Object.fromEntries(Object.entries(schema));
    for (const [name, value] of Object.entries(properties ?? {})) {
      yield [...path, name];
      yield* pathsOf(value, [...path, name]);
    }
    if (items !== undefined) yield* pathsOf(items, [...path, 0]);
    for (const one of [anyOf, oneOf].flat()) yield* pathsOf(one, path);
  }

  it("is valid under the field's schema", () => {
    const refused = Object.entries({
      ...BLOCKS,
      front: FrontMatter,
      contacts: Contacts,
      answers: Answers,
      wash: HotWash,
    }).flatMap(([name, schema]) =>
      [...pathsOf(z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }), [])].flatMap((path) => {
        const example = exampleForField(schema, path, undefined);
        if (example === null) return [];
        const read = parseBlock(example, { contentLine: 1, indent: 0 });
        return read.findings.some(({ severity }) => severity === 'error')
          ? [`${name}.${path.join('.')}: ${example}`]
          : [];
      }),
    );
    expect(refused).toEqual([]);
  });
});
