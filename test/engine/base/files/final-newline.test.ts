import { describe, expect, it } from 'vitest';
import { removeFinalNewline } from '../../../../electron/engine/base/files/final-newline.ts';

const text = (written: string): string => Buffer.from(removeFinalNewline(Buffer.from(written))).toString();

describe('a trailing newline', () => {
  it('is stripped once, as LF or CRLF', () => {
    expect(['key\n', 'key\r\n', 'key', 'key\n\n', 'key\r', '\n', ''].map(text)).toEqual([
      'key',
      'key',
      'key',
      'key\n',
      'key\r',
      '',
      '',
    ]);
  });
});
