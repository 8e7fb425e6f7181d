/** Serves the real UI with recorded data, to preview screens that would take hours to reach in a real run. */
import { fileURLToPath } from 'node:url';
import react from '@vitejs/plugin-react';
import { defineConfig } from 'vite';

export default defineConfig({
  root: fileURLToPath(new URL('.', import.meta.url)),
  plugins: [react()],
  server: { fs: { allow: [fileURLToPath(new URL('../../..', import.meta.url))] } },
  build: {
    target: 'chrome146',
    outDir: fileURLToPath(new URL('../../../build/harness', import.meta.url)),
    emptyOutDir: true,
  },
});
