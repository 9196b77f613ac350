export * from '../../../shared/plan/sections.js';
