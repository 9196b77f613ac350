export { NAMED_SETTINGS } from '../../shared/topology/setting-labels.js';
