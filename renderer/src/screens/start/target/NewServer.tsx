/** The address field for the server that replaces an old one. */
import { useState } from 'react';
import { parseHostAddress } from '../../../../../electron/contract/host-address.ts';
import { DelayedField } from './DelayedField.tsx';
import { SERVER } from './texts.ts';

export interface NewSiteProps {
  site: string;
  /** Empty until a valid one has been entered. */
  address: string;
  onChange(address: string): void;
}

export function NewServer({ site, address, onChange }: NewSiteProps) {
  const [invalid, setInvalid] = useState('');
  const apply = (text: string): void => {
    const isValid = parseHostAddress(text) !== null;
    setInvalid(isValid ? '' : text);
    onChange(isValid ? text : '');
  };
  return (
    <DelayedField
      required
      label={SERVER.address(site)}
      placeholder={SERVER.placeholder}
      value={address || invalid}
      problem={invalid === '' ? null : SERVER.invalid}
      onEdit={() => onChange('')}
      onChange={apply}
    />
  );
}
