export * from './agent.js';
export * from './autopilot.js';
export * from './container-command.js';
export * from './document-options.js';
export * from './image.js';
export * from './image-config.js';
export * from './log-causes.js';
export * from './ports.js';
