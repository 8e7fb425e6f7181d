import { Linter } from 'eslint';
import { describe, expect, it } from 'vitest';
import { plainWords } from '../../scripts/plain-words.mjs';

const linter = new Linter();

function wordsIn(code: string): string[] {
  const plugins = { house: { rules: { 'plain-words': plainWords } } };
  return linter
    .verify(code, { plugins, rules: { 'house/plain-words': 'error' } })
    .map(({ message }) => /“(.+?)”/u.exec(message)?.[1] ?? message);
}

describe('the lint rule for plain words', () => {
  it.each([
    ['a variable', 'const deadServices = [];', 'dead'],
    ['a function', 'function isHalted() {}', 'halted'],
    ['a parameter', 'export const add = (lifeline) => lifeline;', 'lifeline'],
    ['a text', "export const text = 'Nothing leans on DNS.';", 'leans on'],
    ['a text with a value in it', 'export const text = (name) => `${name} is dead.`;', 'is dead'],
  ])('refuses a retired word in %s', (_what, code, word) => {
    expect(wordsIn(code)).toEqual([word]);
  });

  it.each([
    ['the name of a field, as stored data has it', 'export const names = ({ dead }) => dead.length;'],
    ['a value of the program', "export const shape = 'halted';"],
    ['a longer word', 'export const deadline = 1;'],
  ])('leaves %s alone', (_what, code) => {
    expect(wordsIn(code)).toEqual([]);
  });
});
