import { describe, expect, it } from 'vitest';
import { findEmailProblem, findPhoneProblem } from '../../../../electron/engine/audit-log/people/read-contacts.ts';

describe('a phone number', () => {
  it.each([
    '+44 1632 960101',
    '+44 (0)1632 960101',
    '0711 / 25 25',
    '(0711) 25-25',
    '4711',
    '112',
    '+49 711 25 ext. 12',
    '+1 (555) 010-0199 x12',
    'tel:+441632960101',
    '0711 25 or 0171 2345',
    '+49.711.2345678',
    '+44\u00a01632\u2011960101',
    '+358 9 1234567 / 12',
  ])('is valid for dialling: %s', (number) => {
    expect(findPhoneProblem(number)).toBeNull();
  });

  it.each([
    ['+44 1632 9601O1', 'letter O'],
    ['l711 2345', 'letter l'],
    ['tbd', 'no digits'],
    ['ask Ann', 'no digits'],
    ['-', 'no digits'],
    ['+44 1632 xxx', 'incomplete'],
    ['+44 1632 …', 'incomplete'],
    ['+49', 'too short'],
    ['+0711 2345', 'country code'],
    ['00000000', 'placeholder'],
    ['+44 1632 960101 960102 960103', '24 digits'],
    ['0711+2345', '"+"'],
    ['1-800-FLOWERS', 'letter F'],
  ])('is invalid: %s', (number, why) => {
    expect(findPhoneProblem(number)).toContain(why);
  });
});

describe('an address', () => {
  it.each([
    'ann@example.org',
    'Ann <ann@example.org>',
    'mailto:a.b+c@mail.example.org',
    'ann@example.org, kim@example.org',
    'zoë@müller.example',
    'on_call@ampora.invalid',
  ])('is valid for email: %s', (address) => {
    expect(findEmailProblem(address)).toBeNull();
  });

  it.each([
    ['ann', 'no @'],
    ['ann(at)example.org', 'no @'],
    ['ann@@example.org', 'more than one @'],
    ['ann@example,org', 'not a valid domain'],
    ['ann@example..org', 'not a valid domain'],
    ['ann @example.org', 'space'],
    ['@example.org', 'incomplete'],
    ['***@example.org', 'incomplete'],
    ['ann.@example.org', 'mailbox'],
  ])('is invalid: %s', (address, why) => {
    expect(findEmailProblem(address)).toContain(why);
  });
});
