import { describe, expect, it } from 'vitest';
import { parseParamLines } from '../../../../renderer/src/screens/audit-log/TakeOverDialog.tsx';

describe('parameters for another laptop', () => {
  it('are accepted only as one per line', () => {
    expect(parseParamLines('backup = /media/kit/a=b.dump\n\npg_host=here\n')).toEqual({
      backup: '/media/kit/a=b.dump',
      pg_host: 'here',
    });
    expect(parseParamLines('')).toEqual({});
    expect(parseParamLines('the backup is elsewhere')).toBeNull();
  });
});
