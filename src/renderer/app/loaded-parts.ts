/** The parts of the window that parts.ts has loaded so far. */
import type { ComponentType } from 'react';
import { create } from 'zustand';
import type { View } from '../stores/ui.js';

export type Part = View | 'workspace' | 'dialogs' | 'container-log';

export const useParts = create<Partial<Record<Part, ComponentType>>>(() => ({}));
