/** Decided when the shell is built (scripts/vite.shell.config.ts); what it guards is not even present in the packaged app. */
declare const __UNPACKAGED__: boolean;
