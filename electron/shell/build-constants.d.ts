/** Set at build time (scripts/vite.shell.config.ts). Code that it guards is removed from the packaged app. */
declare const __UNPACKAGED__: boolean;
