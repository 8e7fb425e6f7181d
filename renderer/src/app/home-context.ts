import { createContext } from 'react';
import type { HomeView } from '../../../electron/contract/home.ts';

/** Null until the engine has answered. */
export const HomeContext = createContext<HomeView | null>(null);
