/** Puts the engine's shell and Perl files into the bundle, so that nothing is read from disk at run time. */
import { pathToFileURL } from 'node:url';
import type { Plugin } from 'vite';
import { scriptFile } from '../electron/engine/base/shell/script-file.ts';

const CALL = /scriptFile\(\s*new URL\(\s*['"](\.[^'"]+)['"],\s*import\.meta\.url,?\s*\),?\s*\)/g;
const SCRIPT_URL = /\.(?:sh|p[lm])['"],\s*import\.meta\.url/;

export function inlineScripts(): Plugin {
  return {
    name: 'blackstart-scripts',
    transform(source, id) {
      if (id.includes('node_modules') || !source.includes('scriptFile(')) return null;
      const code = source.replace(CALL, (_call, path: string) => {
        const script = scriptFile(new URL(path, pathToFileURL(id)));
        return JSON.stringify(script);
      });
      if (SCRIPT_URL.test(code)) throw new Error(`${id} must pass the URL of a script directly to scriptFile`);
      return { code, map: null };
    },
  };
}
