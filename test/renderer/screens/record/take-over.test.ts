import { describe, expect, it } from 'vitest';
import { parseParamLines } from '../../../../renderer/src/screens/record/TakeOverDialog.tsx';

describe('values for another laptop', () => {
  it('are one a line, and nothing else', () => {
    expect(parseParamLines('backup = /media/kit/a=b.dump\n\npg_host=here\n')).toEqual({
      backup: '/media/kit/a=b.dump',
      pg_host: 'here',
    });
    expect(parseParamLines('')).toEqual({});
    expect(parseParamLines('the backup is elsewhere')).toBeNull();
  });
});
