import { Linter } from 'eslint';
import { describe, expect, it } from 'vitest';
import { plainWords } from '../../scripts/plain-words.mjs';

const linter = new Linter();

function lint(code: string): string[] {
  return linter
    .verify(code, {
      languageOptions: { parserOptions: { ecmaFeatures: { jsx: true } } },
      plugins: { house: { rules: { 'plain-words': plainWords } } },
      rules: { 'house/plain-words': 'error' },
    })
    .map(({ message }) => message);
}

describe('the lint rule for retired terms', () => {
  it.each([
    ['a string', "show('The proof failed.');", 'proof', 'restore test'],
    ['a one-word label', "show('Proven');", 'Proven', 'verified'],
    ['a template', 'show(`Restore ${name} by hand.`);', 'by hand', 'manual'],
    ['JSX text', '<p>Start the First drill</p>;', 'First drill', 'demo'],
    ['a displayed attribute', '<Button label="Select the newest copy" />;', 'newest copy', 'latest backup'],
    ['a line comment', '// If the text is invalid, the record says why.', 'the record', 'audit log'],
    ['a wrapped block comment', '/**\n * Writes the signed\n * page.\n */', 'signed page', 'test report'],
    ['a text that also has a flag', "show('Add --outage-at before the drill.');", 'drill', 'exercise'],
  ])('reports %s and names the term to use', (_what, code, word, use) => {
    expect(lint(code)).toEqual([expect.stringContaining(`“${word}” is a retired term. Use: ${use}`)]);
  });

  it.each([
    ['identifiers', 'export const newestProof = ({ drill }) => drill;'],
    ['enum values', "set('proven');"],
    ['stored values', "set('not proven');"],
    ['element IDs', '<Button id={`proof ${id}`} className="drill card" />;'],
    ['commands', 'show(\'Use "drill due", or run: blackstart report proof last\');'],
    ['flags, paths and IDs', "show('Use --drill with /media/the stick/a, proof.ended or first-drill.');"],
    ['names in comments', '/** Reads `drills`. @param proof The result. */'],
  ])('accepts %s', (_what, code) => {
    expect(lint(code)).toEqual([]);
  });

  it.each([
    'A matching hash proves that the whole file was read.',
    'The signature is proof of possession.',
    'Lower the TTL of the record before the DNS failover.',
    'A supplier outage can begin during the night.',
    'Drill 1 is in the source document; drill down for details.',
    'The limits are whole numbers, listed newest first.',
    'MariaDB stands in for MySQL once the server came back.',
    'The header goes on the first line, in place of the old one.',
    'Check whether the process is alive, or start from scratch.',
  ])('accepts normal English: %s', (text) => {
    expect(lint(`// ${text}\nshow('${text}');`)).toEqual([]);
  });
});
