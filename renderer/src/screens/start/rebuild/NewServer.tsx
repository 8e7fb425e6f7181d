/** The address field for the new server of a rebuild. */
import { useState } from 'react';
import { formatHostAddress, type HostParams, paramsOfHost } from '../../../../../electron/contract/host-address.ts';
import { TextField } from '../../../components/Fields.tsx';
import { withValue } from '../param-values.ts';
import type { StartValuesState } from '../use-start-values.ts';
import { SERVER } from './texts.ts';

/** Half a host name could be another host, so the server is only contacted on blur or Enter. */
export function NewServer({ names, values }: { names: HostParams; values: StartValuesState }) {
  const { typed } = values;
  const [text, setText] = useState(() => formatHostAddress(typed[names.login] ?? '', typed[names.port ?? ''] ?? ''));
  const [isTyping, setTyping] = useState(false);
  const type = (address: string): void => {
    const others = withValue(withValue(typed, names.login, undefined), names.port ?? '', undefined);
    setText(address);
    setTyping(true);
    values.setTyped({ ...others, ...paramsOfHost(names, address) });
    values.setJudged(others);
  };
  const leave = (): void => {
    setTyping(false);
    values.setJudged(typed);
  };
  return (
    <div className="new-server" onKeyDownCapture={({ key }) => key === 'Enter' && leave()}>
      <TextField
        mono
        required
        label={SERVER.address}
        placeholder={SERVER.placeholder}
        value={text}
        problem={isTyping || text === '' || names.login in typed ? null : SERVER.invalid}
        onChange={type}
        onBlur={leave}
      />
    </div>
  );
}
